using System.Text;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.Fuzzing.Tests.Engine;
using MiniKube.Fuzzing.Tests.Surfaces;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Fuzzing.Tests;

/// <summary>The fuzzer of requests sees a fault of the server, whatever the response looks like.</summary>
public sealed class PlantedFaultTests
{
    private static readonly Lazy<Task<ISurface>> Server = new(() => ApiRequests.StartAsync(new Stage("plant", PlantAsync)));

    public static TheoryData<string> Formats =>
    [
        "application/json", "application/yaml", "application/vnd.kubernetes.protobuf", "application/json;as=Table;v=v1;g=meta.k8s.io",
    ];

    [Theory]
    [MemberData(nameof(Formats))]
    public Task An_exception_is_a_finding(string format) => Assert.ThrowsAsync<InvalidCastException>(() => TakeAsync("exception", format));

    [Theory]
    [MemberData(nameof(Formats))]
    public Task An_internal_error_is_a_finding(string format) =>
        Assert.ThrowsAsync<StatusException>(() => TakeAsync("internal-error", format));

    [Theory]
    [MemberData(nameof(Formats))]
    public async Task A_mistake_that_Kubernetes_answers_with_500_is_not(string format) =>
        Assert.StartsWith("500 ", await TakeAsync("mistake", format), StringComparison.Ordinal);

    [Theory]
    [InlineData("after-the-response")]
    [InlineData("after-the-client")]
    public Task An_exception_that_no_response_reports_is_a_finding(string plant) =>
        Assert.ThrowsAsync<InvalidCastException>(() => TakeAsync(plant, "application/json", "?watch=1"));

    private static async Task<string> TakeAsync(string plant, string format, string query = "") => await (await Server.Value)
        .TakeAsync(Encoding.UTF8.GetBytes($"GET /api/v1/configmaps{query}\naccept: {format}\nplant: {plant}\n\n"));

    private static async Task PlantAsync(Exchange exchange, Handler next)
    {
        var http = exchange.Http;
        switch (http.Request.Headers["plant"].ToString())
        {
            case "":
                await next(exchange);
                return;
            case "internal-error": throw ApiErrors.InternalError("planted");
            case "mistake": throw ApiErrors.Unclassified("planted");
            case "after-the-response":
                await http.Response.WriteAsync("{", CancellationToken.None);
                break;
            case "after-the-client":
                await Task.Delay(Timeout.Infinite, http.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                break;
        }

        throw new InvalidCastException("planted");
    }
}
