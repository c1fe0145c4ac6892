using System.Collections.Concurrent;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using MiniKube.ControlPlane.Scheduler.Configuration;
using MiniKube.ControlPlane.Scheduler.Profiles;

namespace MiniKube.Scheduler.Tests.Extenders;

/// <summary>Records requests. It never responds to the verb <c>hang</c>, and with 404 to other verbs that have no response.</summary>
internal sealed class FakeExtender(WebApplication app) : IAsyncDisposable
{
    public const string Head = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n";

    public string Url => $"http://127.0.0.1:{new Uri(app.Urls.Single()).Port}";

    public ConcurrentDictionary<string, string> Responses { get; } = new();

    /// <summary>The last request of each verb.</summary>
    public ConcurrentDictionary<string, JsonNode> Requests { get; } = new();

    public static SchedulerConfiguration Read(string extenders) =>
        ConfigurationReader.Read(new StringReader($"{Head}extenders: [{extenders}]"));

    public static async Task<FakeExtender> StartAsync(Action<ListenOptions>? listen = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration()
            .ConfigureKestrel(k => k.Listen(IPAddress.Loopback, 0, options => listen?.Invoke(options)));
        var server = builder.Build();
        var extender = new FakeExtender(server);
        server.Run(extender.HandleAsync);
        await server.StartAsync();
        return extender;
    }

    public ValueTask DisposeAsync() => app.DisposeAsync();

    private async Task HandleAsync(HttpContext http)
    {
        var verb = http.Request.Path.Value![1..];
        Requests[verb] = (await JsonNode.ParseAsync(http.Request.Body, cancellationToken: http.RequestAborted))!;
        if (verb == "hang") await Task.Delay(Timeout.Infinite, http.RequestAborted);
        if (Responses.TryGetValue(verb, out var response)) await http.Response.WriteAsync(response, http.RequestAborted);
        else http.Response.StatusCode = StatusCodes.Status404NotFound;
    }
}
