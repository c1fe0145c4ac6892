using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Composition;
using MiniKube.Machinery.Formats.Yaml;
using MiniKube.Store.Tests;

namespace MiniKube.Integration.Tests.ApiServer;

/// <summary>An API server with default settings, on a store of its own.</summary>
internal sealed record ServerWithStore(LocalStore Store, RunningApiServer Server) : IAsyncDisposable
{
    public static async Task<ServerWithStore> StartAsync(Func<ApiServerOptions, ApiServerOptions>? configure = null)
    {
        var store = await LocalStore.StartAsync();
        configure ??= options => options;
        return new(store, await RunningApiServer.StartAsync(store.Address, options => configure(options with { MultiTenant = false })));
    }

    public static JsonNode Yaml(string text) => YamlDocuments.Parse(text).Single();

    public Task<Answer> PostAsync(string path, string yaml) => Server.SendAsync(HttpMethod.Post, path, Yaml(yaml));

    /// <summary>Writes a value past the server.</summary>
    public async Task StoreAsync(string key, string value) => await new Etcdserverpb.KV.KVClient(Store.Channel).PutAsync(
        new() { Key = Google.Protobuf.ByteString.CopyFromUtf8(key), Value = Google.Protobuf.ByteString.CopyFromUtf8(value) });

    /// <summary>Gives the user alice these rules in all namespaces.</summary>
    public async Task GrantAsync(string rules)
    {
        const string Rbac = "/apis/rbac.authorization.k8s.io/v1";
        Assert.Equal(201, (await PostAsync($"{Rbac}/clusterroles", $"{{metadata: {{name: alice}}, rules: [{rules}]}}")).Code);
        Assert.Equal(201, (await PostAsync($"{Rbac}/clusterrolebindings",
            "{metadata: {name: alice}, roleRef: {kind: ClusterRole, name: alice}, subjects: [{kind: User, name: alice}]}")).Code);
        await Server.GetAsync($"{Rbac}/clusterrolebindings"); // waits for the caches that the authorizer reads
    }

    public async ValueTask DisposeAsync()
    {
        await Server.DisposeAsync();
        await Store.DisposeAsync();
    }
}
