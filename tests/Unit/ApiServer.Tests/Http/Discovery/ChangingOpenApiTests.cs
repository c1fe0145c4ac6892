using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Http.Discovery;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.Machinery.Api.Catalogue;
using MiniKube.Machinery.Api.Types.ApiRegistration;

namespace MiniKube.ApiServer.Tests.Http.Discovery;

/// <summary>OpenAPI documents while aggregated servers change theirs.</summary>
public sealed class ChangingOpenApiTests
{
    private const string Json = "application/json";

    private static readonly ResourceType[] Served = [.. new ResourceMap(ResourceTable.All).Types.Where(r => r.Plural == "leases")];

    [Fact]
    public async Task The_v3_document_of_a_removed_server_is_replaced_by_the_local_one()
    {
        const string Path = "/openapi/v3/apis/coordination.k8s.io/v1";
        var before = new OpenApiEndpoints(Served, "v1.36.0", null, [Api("remote")]);
        Assert.Equal("remote", await GetAsync(before, Path));
        Assert.Contains("LeaseSpec", await GetAsync(new OpenApiEndpoints(Served, "v1.36.0", before), Path), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Version_2_is_built_again_only_if_a_document_has_changed()
    {
        AggregatedApi api = Api("first");
        var first = new OpenApiEndpoints([], "v1.36.0", null, [api]);
        string document = await GetAsync(first, "/openapi/v2");

        // A new build would have the other version of the server.
        var second = new OpenApiEndpoints([], "v1.37.0", first, [api with { Resources = Served }]);
        Assert.Equal(document, await GetAsync(second, "/openapi/v2"));

        var third = new OpenApiEndpoints([], "v1.36.0", second, [Api("third")]);
        Assert.Contains("\"third\"", await GetAsync(second, "/openapi/v2"), StringComparison.Ordinal);
        Assert.Contains("\"third\"", await GetAsync(third, "/openapi/v2"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Waiting_requests_share_one_build_although_the_source_keeps_changing()
    {
        using var turn = new SemaphoreSlim(0);
        var documents = new NewestDocuments(turn);
        List<int> built = [];
        List<Task<StaticDocument>> requests = [];
        for (int generation = 1; generation <= 20; generation++)
        {
            Change(generation);
            requests.Add(documents.GetAsync(Json, default));
        }

        turn.Release();

        Assert.Single((await Task.WhenAll(requests)).Distinct());
        Assert.Equal([20], built);

        void Change(int generation) => documents.Replace(mediaType =>
        {
            built.Add(generation);
            Change(generation + 1);
            return new StaticDocument(new byte[1], mediaType);
        });
    }

    [Fact]
    public async Task An_abandoned_request_stops_waiting()
    {
        using var turn = new SemaphoreSlim(0);
        using var abandoned = new CancellationTokenSource();
        var documents = new NewestDocuments(turn);
        documents.Replace(_ => throw new InvalidOperationException("nobody waits for the document"));
        Task request = documents.GetAsync(Json, abandoned.Token);

        await abandoned.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => request);
    }

    private static AggregatedApi Api(string text) =>
        new("", "", new APIServiceSpec { Group = "coordination.k8s.io", Version = "v1" }, null!)
        {
            OpenApi = new AggregatedOpenApi(Encoding.UTF8.GetBytes(text), [], new() { [text] = new JsonObject() }),
        };

    private static async Task<string> GetAsync(OpenApiEndpoints endpoints, string path)
    {
        using var body = new MemoryStream();
        await endpoints.HandleAsync(new DefaultHttpContext { Request = { Method = "GET", Path = path }, Response = { Body = body } });
        return Encoding.UTF8.GetString(body.ToArray());
    }
}
