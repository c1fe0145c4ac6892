using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.ControlPlane.ApiServer.Http;
using MiniKube.ControlPlane.ApiServer.Http.Reading;
using MiniKube.ControlPlane.ApiServer.Http.Writing;
using MiniKube.ControlPlane.ApiServer.Protections.Users;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>Conversion ends a page at 32 MiB. A server does not call webhooks on loopback, so the test composes the verb itself.</summary>
[Trait("Part", "long")]
public sealed class DeleteCollectionTests
{
    [Theory]
    [InlineData(0, 0)]
    [InlineData(100, 8)]
    public async Task AllPagesAreDeletedUnlessTheClientAsksForPages(int limit, int left)
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);
        for (int i = 0; i < 40; i++) await server.CreateConfigMapAsync($"c{i}");
        using var storage = new StorageParts(
            new ApiServerOptions { Store = new() { Servers = [etcd.Address] } }, TimeProvider.System, NullLoggerFactory.Instance);
        ResourceDescriptor plain = storage.Reader.Resource("", "configmaps");
        ResourceDescriptor converted = plain with
        {
            Type = new()
            {
                Group = "",
                Version = "v2",
                Kind = plain.Kind,
                Plural = plain.Resource,
                Namespaced = true,
                Schema = plain.Schema,
            },
            StoredAs = new StoredForm("configmaps", obj => obj, obj => obj) { Converter = new GrowingConverter() },
        };
        storage.Served.Change([], [converted]);
        using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        Task caches = storage.Caches.RunAsync(stop.Token);
        await storage.Caches.Feed.Started.WaitAsync(stop.Token); // a list waits only three seconds for this
        var list = new ListVerb(storage.Caches, storage.Compactor, new SlowReaders(TimeProvider.System));

        await new DeleteCollectionVerb(list, storage.Registry, new AdmissionGate([], []))
            .HandleAsync(Request(storage, converted), new ListQuery { Limit = limit }, new());

        await stop.CancelAsync();
        await caches.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.Equal(left, (await server.GetAsync("/api/v1/namespaces/default/configmaps")).Names.Count());
    }

    [Fact]
    public async Task AdmissionSeesARequestWithoutAName()
    {
        const string Admission = "/apis/admissionregistration.k8s.io/v1", ConfigMaps = "/api/v1/namespaces/default/configmaps";
        await using EtcdProcess etcd = await EtcdProcess.StartAsync();
        await using RunningApiServer server = await RunningApiServer.StartAsync(etcd.Address);
        await server.CreateConfigMapAsync("a");
        await server.SendAsync(HttpMethod.Post, $"{Admission}/validatingadmissionpolicies", JsonNode.Parse("""
            {"metadata":{"name":"p"},"spec":{
             "matchConstraints":{"resourceRules":[
              {"apiGroups":[""],"apiVersions":["v1"],"operations":["DELETE"],"resources":["configmaps"]}]},
             "validations":[{"expression":"has(request.name)","messageExpression":"'not with ' + oldObject.metadata.name"}]}}
            """));
        await server.SendAsync(HttpMethod.Post, $"{Admission}/validatingadmissionpolicybindings",
            JsonNode.Parse("""{"metadata":{"name":"b"},"spec":{"policyName":"p","validationActions":["Deny"]}}"""));
        await server.GetAsync($"{Admission}/validatingadmissionpolicybindings"); // waits for the cache that admission reads

        Answer refused = await server.SendAsync(HttpMethod.Delete, ConfigMaps);

        Assert.EndsWith("denied request: not with a", (string?)refused.Body["message"], StringComparison.Ordinal);
        Assert.Equal(200, (await server.SendAsync(HttpMethod.Delete, $"{ConfigMaps}/a")).Code);
        Assert.Equal(403, (await server.SendAsync(HttpMethod.Delete, "/apis/scheduling.k8s.io/v1/priorityclasses")).Code);
    }

    private static ApiRequest Request(StorageParts storage, ResourceDescriptor resource)
    {
        Assert.True(RequestInfo.TryParse("/api/v2/namespaces/default/configmaps", out RequestInfo info));
        return new ApiRequest(new DefaultHttpContext(), info, new RequestContext
        {
            User = new() { Name = "alice" },
            Verb = "deletecollection",
            Resource = resource,
            Namespace = "default",
            Time = TimeProvider.System,
            Objects = storage.Reader,
            Writer = null!,
            Services = new ServiceCollection().BuildServiceProvider(),
        }, []);
    }

    private sealed class GrowingConverter : IVersionConverter
    {
        private readonly string _mebibyte = new('x', 1 << 20);

        public string StoredVersion => "v1";

        public Task<IReadOnlyList<JsonObject>> ConvertAsync(IReadOnlyList<JsonObject> objects, string apiVersion,
            CancellationToken cancellationToken)
        {
            foreach (JsonObject obj in objects) (obj["apiVersion"], obj["data"]!["k"]) = (apiVersion, _mebibyte);
            return Task.FromResult(objects);
        }
    }
}
