using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using k8s;
using k8s.Autorest;
using k8s.Models;

namespace MiniKube.Testing.Tests.Faults;

/// <summary>A user with a namespace of its own, and an administrator whom no fault affects. The objects are ConfigMaps.</summary>
internal sealed class Victim(TestCluster cluster, TestUser user) : IDisposable
{
    /// <summary>Only ends a test that would hang.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    public TestUser User => user;

    /// <summary>Of the user, and of its namespace.</summary>
    public string Name => user.Name;

    public Kubernetes Client { get; } = user.Client();

    public Kubernetes Admin { get; } = cluster.Client();

    public string Path => $"/api/v1/namespaces/{Name}/configmaps";

    public static async Task<Victim> CreateAsync(TestCluster cluster)
    {
        var victim = new Victim(cluster, await cluster.CreateUserAsync($"v{Guid.NewGuid():N}"[..12], ["system:masters"]));
        await victim.Admin.CoreV1.CreateNamespaceAsync(new V1Namespace { Metadata = new() { Name = victim.Name } });
        return victim;
    }

    /// <summary>The status of a call, or 0 if it got no response.</summary>
    public static async Task<int> CodeAsync(Task call)
    {
        try
        {
            await call;
            return 200;
        }
        catch (HttpOperationException e)
        {
            return (int)e.Response.StatusCode;
        }
        catch (HttpRequestException)
        {
            return 0;
        }
    }

    public static async Task UntilAsync(Func<Task<bool>> condition)
    {
        using var deadline = new CancellationTokenSource(Patience);
        while (!await condition()) await Task.Delay(20, deadline.Token);
    }

    public Task<InjectedFault> InjectAsync(Fault fault) => cluster.InjectAsync(user, fault);

    public Task<V1ConfigMap> WriteAsync(string name) => CreateAsync(Client, name);

    /// <summary>Creates an object as the administrator.</summary>
    public Task<V1ConfigMap> AddAsync(string name) => CreateAsync(Admin, name);

    /// <summary>Deletes an object as the administrator.</summary>
    public Task RemoveAsync(string name) => Admin.CoreV1.DeleteNamespacedConfigMapAsync(name, Name);

    /// <summary>The names of the objects that exist.</summary>
    public async Task<string> StoredAsync() => Names(await Admin.CoreV1.ListNamespacedConfigMapAsync(Name));

    /// <summary>The names of the objects in the user's list.</summary>
    public async Task<string> ListAsync(string? resourceVersion = null) =>
        Names(await Client.CoreV1.ListNamespacedConfigMapAsync(Name, resourceVersion: resourceVersion));

    public async Task<string> VersionAsync() => (await Admin.CoreV1.ListNamespacedConfigMapAsync(Name)).Metadata.ResourceVersion;

    /// <summary>A watch of the user that continues from now.</summary>
    public async Task<OpenWatch> WatchAsync(string query = "", WatchForm form = WatchForm.Http2) =>
        await OpenWatch.StartAsync(this, $"{Path}?watch=true&resourceVersion={await VersionAsync()}{query}", form);

    /// <summary>Sends a request as the user.</summary>
    /// <returns>The status, or 0 if there was no response.</returns>
    public async Task<int> SendAsync(string method, string path, string? body = null, string type = "application/json",
        string agent = "test", Version? version = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(Client.BaseUri, path));
        request.Version = version ?? HttpVersion.Version20;
        request.Headers.UserAgent.ParseAdd(agent);
        if (body is not null) request.Content = new StringContent(body, Encoding.UTF8, type);
        try
        {
            using var response = await Client.HttpClient.SendAsync(request);
            return (int)response.StatusCode;
        }
        catch (HttpRequestException)
        {
            return 0;
        }
    }

    public static string Body(string name) => new JsonObject { ["metadata"] = new JsonObject { ["name"] = name } }.ToJsonString();

    public void Dispose()
    {
        Client.Dispose();
        Admin.Dispose();
    }

    private static string Names(V1ConfigMapList list) => string.Join(' ', list.Items.Select(item => item.Metadata.Name));

    private Task<V1ConfigMap> CreateAsync(Kubernetes client, string name) =>
        client.CoreV1.CreateNamespacedConfigMapAsync(new V1ConfigMap { Metadata = new() { Name = name } }, Name);
}

/// <summary>All tests of faults share a cluster, and each has a <see cref="Victim"/> of its own.</summary>
[Collection(nameof(FaultCluster))]
public abstract class FaultTest(BareCluster shared) : IAsyncLifetime
{
    protected TestCluster Cluster => shared.Cluster;

    private protected Victim Victim { get; private set; } = null!;

    public async ValueTask InitializeAsync() => Victim = await Victim.CreateAsync(Cluster);

    public ValueTask DisposeAsync()
    {
        Victim.Dispose();
        GC.SuppressFinalize(this);
        return ValueTask.CompletedTask;
    }
}

[CollectionDefinition(nameof(FaultCluster))]
public sealed class FaultCluster : ICollectionFixture<BareCluster>;
