using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.ControllerManager.Tests.World;
using MiniKube.ControlPlane.ControllerManager;
using MiniKube.ControlPlane.ControllerManager.Composition;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Controllers;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.ControllerManager.Tests.Controllers;

/// <summary>The controller manager without <c>--root-ca-file</c>.</summary>
public sealed class RootAuthorityTests
{
    private const string Namespace = "{apiVersion: v1, kind: Namespace, metadata: {name: default}}";

    [Fact]
    public async Task The_authority_of_the_kubeconfig_is_published_and_put_into_token_secrets()
    {
        using var api = new InMemoryApi();
        await api.ApplyAsync(Namespace + """

            ---
            {apiVersion: v1, kind: ServiceAccount, metadata: {name: ci, namespace: default}}
            ---
            apiVersion: v1
            kind: Secret
            metadata: {name: ci, namespace: default, annotations: {kubernetes.io/service-account.name: ci}}
            type: kubernetes.io/service-account-token
            data: {token: YQ==}
            """);

        await RunUntilAsync(api, "authority",
            () => api.All("configmaps").Count > 0 && api.All("secrets")[0]["data"]!["namespace"] is not null);

        Assert.Equal("authority", (string?)api.All("configmaps")[0]["data"]!["ca.crt"]);
        Assert.Equal(Convert.ToBase64String("authority"u8), (string?)api.All("secrets")[0]["data"]!["ca.crt"]);
    }

    [Fact]
    public async Task Without_any_authority_the_map_is_empty_but_does_not_replace_a_certificate()
    {
        using var api = new InMemoryApi();
        await api.ApplyAsync(Namespace + """

            ---
            {apiVersion: v1, kind: ConfigMap, metadata: {name: kube-root-ca.crt, namespace: default}, data: {ca.crt: mine}}
            ---
            {apiVersion: v1, kind: Namespace, metadata: {name: other}}
            """);

        await RunUntilAsync(api, null, () => api.All("configmaps").Count == 2);

        Assert.Equal(["", "mine"], api.All("configmaps").Select(m => (string?)m["data"]!["ca.crt"]).Order(StringComparer.Ordinal));
    }

    private static async Task RunUntilAsync(InMemoryApi api, string? authority, Func<bool> done)
    {
        var (logs, time) = (NullLoggerFactory.Instance, TimeProvider.System);
        var config = new ClientConfig
        {
            Server = new("http://cluster"),
            CertificateAuthority = authority is null ? null : new(null, authority),
        };
        await using var client = api.Client("informers");
        await using var context = new ControllerContext(new InformerFactory(client, logs, time),
            _ => KubeClient.FromConfig(config, new KubeClientOptions { Handler = api }), new MetricRegistry(), time, logs);
        using var stop = new CancellationTokenSource();
        var running = context.RunAsync(ControllerTable.For(new ControllerManagerOptions())
            .Where(c => c.Name is "root-ca-certificate-publisher-controller" or "serviceaccount-token-controller"), stop.Token);
        try
        {
            await api.UntilAsync(done, "the published authority");
        }
        finally
        {
            await stop.CancelAsync();
            await running;
        }
    }
}
