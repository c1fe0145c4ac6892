using System.Collections.Concurrent;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cluster.Tests.Joining;

/// <summary>The steps of <c>mk init</c> and <c>mk join</c> against a server that applies each create, but fails the first attempt of every
/// request.</summary>
public sealed class SlowApiTests : IDisposable
{
    private const int BrokenConnection = 0;

    private readonly MachineFolderFixture _machine = new();
    private readonly ConcurrentDictionary<string, string> _objects = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, bool> _attempts = new(StringComparer.Ordinal);

    public static TheoryData<int> Failures => [503, 504, BrokenConnection];

    private LocalCluster Cluster => TestKinds.Cluster(MachineFolderFixture.Spec, _machine.Paths, TimeProvider.System);

    public void Dispose() => _machine.Dispose();

    [Theory]
    [MemberData(nameof(Failures))]
    public async Task A_machine_enters_the_control_plane(int failure)
    {
        _objects["/api/v1/nodes/m1"] = "{}";
        await using var api = await ServeAsync(failure);

        await new MachineStarter(Cluster, new Progress(TextWriter.Null, TimeProvider.System), TimeProvider.System)
            .EnterControlPlaneAsync(CancellationToken.None);

        Assert.Contains("control-plane.m1", _objects["/api/v1/namespaces/kube-system/configmaps/mk-cluster"], StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Failures))]
    public async Task A_token_is_created_once(int failure)
    {
        await using var api = await ServeAsync(failure);
        await using var admin = Cluster.ConnectPatiently();

        var token = await new JoinTokens(admin, _machine.Paths, TimeProvider.System)
            .CreateAsync(isForControlPlane: true, JoinTokens.DefaultLifetime, "", CancellationToken.None);

        Assert.Equal(4, _objects.Count);
        Assert.All(_objects.Keys, path => Assert.EndsWith(token.Id, path, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(403)]
    [InlineData(500)]
    public async Task A_refusal_is_not_repeated(int code)
    {
        await using var api = await ServeAsync(code);
        await using var admin = Cluster.ConnectPatiently();

        await Assert.ThrowsAsync<StatusException>(() => ClusterRecord.FindAsync(admin, CancellationToken.None));
        Assert.Single(api.Requests);
    }

    [Fact]
    public async Task The_patience_ends_with_the_timeout()
    {
        await using var api = await ServeAsync(503);
        api.Handler = (http, _) => FakeApi.StatusAsync(http, 503, "ServiceUnavailable", "no quorum");
        await using var admin = KubeClient.FromKubeConfig(_machine.Paths.AdminKubeconfig,
            new KubeClientOptions().Patiently(TimeSpan.FromSeconds(2)));

        var failure = await Record.ExceptionAsync(() => ClusterRecord.FindAsync(admin, CancellationToken.None));

        Assert.True(failure is StatusException { Code: 503 } or HttpRequestException { InnerException: TimeoutException }, $"{failure}");
    }

    private async Task<FakeApi> ServeAsync(int failure)
    {
        var certificate = X509Certificate2.CreateFromPem(_machine.Read("apiserver.crt"), _machine.Read("apiserver.key"));
        var api = await FakeApi.StartAsync(listen => listen.UseHttps(certificate));
        api.Handler = (http, body) => RespondAsync(http, body, failure);

        var file = _machine.Paths.AdminKubeconfig;
        var kubeconfig = await File.ReadAllTextAsync(file, CancellationToken.None);
        kubeconfig = kubeconfig.Replace(MachineSpec.ServerUrl, $"https://127.0.0.1:{api.Port}", StringComparison.Ordinal);
        await File.WriteAllTextAsync(file, kubeconfig, CancellationToken.None);
        return api;
    }

    private Task RespondAsync(HttpContext http, string body, int failure)
    {
        var isCreate = HttpMethods.IsPost(http.Request.Method);
        var path = isCreate ? $"{http.Request.Path}/{JsonNode.Parse(body)!["metadata"]!["name"]}" : $"{http.Request.Path}";
        if (isCreate && !_objects.TryAdd(path, body))
            return FakeApi.StatusAsync(http, 409, "AlreadyExists", "it exists");

        if (_attempts.TryAdd($"{http.Request.Method} {path}", value: true))
        {
            if (failure != BrokenConnection)
                return FakeApi.StatusAsync(http, failure, "Timeout", "the request has failed");

            http.Abort();
            return Task.CompletedTask;
        }

        return _objects.TryGetValue(path, out var found) ? FakeApi.JsonAsync(http, found) : FakeApi.StatusAsync(http, 404, "NotFound", "");
    }
}
