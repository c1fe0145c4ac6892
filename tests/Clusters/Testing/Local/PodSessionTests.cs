using System.Text;
using System.Threading.Channels;
using k8s;
using MiniKube.Testing.Local;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Tests.Local;

/// <summary>What a local program gets from its pod, in a cluster without nodes and controllers.</summary>
public sealed class PodSessionTests(BareCluster bare) : IClassFixture<BareCluster>, IDisposable
{
    private const string Manifest = """
        {apiVersion: v1, kind: Namespace, metadata: {name: shop}}
        ---
        {apiVersion: v1, kind: ServiceAccount, metadata: {name: clerk, namespace: shop}}
        ---
        {apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop}, data: {LEVEL: debug, MODE: fast}}
        ---
        apiVersion: apps/v1
        kind: StatefulSet
        metadata: {name: clerk, namespace: shop}
        spec:
          selector: {matchLabels: {app: clerk}}
          template:
            metadata: {labels: {app: clerk}}
            spec:
              serviceAccountName: clerk
              initContainers: [{name: setup, image: none}]
              containers:
              - name: app
                image: none
                args: [$(X_LEVEL), $(POD), $(MEMORY), $$(POD), $(UNSET)]
                envFrom: [{prefix: X_, configMapRef: {name: settings}}]
                env:
                - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
                - {name: MEMORY, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}}
                resources: {limits: {memory: 1Gi}}
                ports: [{name: health, containerPort: 8081}]
                readinessProbe: {httpGet: {port: health}}
                volumeMounts:
                - {name: settings, mountPath: /a/}
                - {name: settings, mountPath: /b, subPath: log}
                - {name: settings, mountPath: /c, subPath: log/level}
                - {name: absent, mountPath: /d}
                - {name: host, mountPath: /e}
              volumes:
              - {name: settings, configMap: {name: settings, items: [{key: LEVEL, path: log/level, mode: 256}]}}
              - {name: absent, secret: {secretName: absent, optional: true}}
              - {name: host, hostPath: {path: /data}}
        """;

    private readonly Channel<string> _notices = Channel.CreateUnbounded<string>();
    private readonly CancellationTokenSource _patience = new(Clusters.Bare.WaitTimeout);

    public void Dispose() => _patience.Dispose();

    [Fact]
    public async Task A_program_gets_the_arguments_files_and_account_of_its_container()
    {
        await bare.Cluster.ApplyAsync($"---\n{Manifest}");

        await using var session = await OpenAsync("sts/clerk");

        var container = session.Container;
        Assert.Equal(["debug", "clerk-0", "1024", "$(POD)", "$(UNSET)"], container.Args);
        Assert.Equal(8081, (int)container.ReadinessProbe!["httpGet"]!["port"]!);
        Assert.Equal(["/a: log/level", "/b: level", "/c: file", "/d: ", "/e: scratch",
            "/var/run/secrets/kubernetes.io/serviceaccount: ca.crt namespace token"], container.Mounts.Select(Describe));
        Assert.Equal((UnixFileMode.UserRead, "debug"), (container.Mounts[2].Files[0].Mode, Text(container.Mounts[2])));
        Assert.Equal("the init container \"setup\" is not run", await NoticeAsync());
        Assert.Equal("the volume \"host\" is replaced by an empty folder at /e", await NoticeAsync());

        using var file = new MemoryStream(Encoding.UTF8.GetBytes(container.Kubeconfig));
        var config = await KubernetesClientConfiguration.BuildConfigFromConfigFileAsync(file);
        using var client = new Kubernetes(config);
        var review = await client.AuthenticationV1.CreateSelfSubjectReviewAsync(new(), cancellationToken: _patience.Token);
        Assert.Equal(("system:serviceaccount:shop:clerk", "shop"), (review.Status.UserInfo.Username, config.Namespace));
    }

    [Fact]
    public async Task A_secret_is_waited_for_and_followed_even_after_another_is_deleted()
    {
        await bare.Cluster.ApplyAsync(Deployment("reader", "{name: a, mountPath: /a}, {name: b, mountPath: /b}",
            "{name: a, secret: {secretName: a}}, {name: b, projected: {sources: [{secret: {name: b}}]}}"));
        await SetSecretAsync("a", "kept");
        var opening = OpenAsync("deployment/reader");
        Assert.StartsWith("waiting to start: volume \"b\": secret \"b\" not found", await NoticeAsync(), StringComparison.Ordinal);

        await SetSecretAsync("b", "first");
        await using var session = await opening;
        Assert.Equal("first", Text(session.Container.Mounts[1]));

        await bare.Cluster.DeleteAsync("secret/a");
        await SetSecretAsync("b", "second");
        Assert.Equal(["kept", "second"], (await session.NextAsync(_patience.Token)).Mounts.Take(2).Select(Text));
    }

    [Fact]
    public async Task A_workload_has_one_program_at_a_time()
    {
        await bare.Cluster.ApplyAsync(Deployment("single"));
        await using (await OpenAsync("deployment/single"))
        {
            var refusal = await Assert.ThrowsAsync<TestClusterException>(() => OpenAsync("deploy/single"));
            Assert.Contains("another local program already runs in place of deployment/single", refusal.Message, StringComparison.Ordinal);
        }

        await using var next = await OpenAsync("deployment/single");
        Assert.Equal("system:serviceaccount:default:default", next.Container.User);
    }

    private static string Deployment(string name, string mounts = "", string volumes = "") => $$"""
        apiVersion: apps/v1
        kind: Deployment
        metadata: { name: {{name}} }
        spec:
          selector: { matchLabels: { app: {{name}} } }
          template:
            metadata: { labels: { app: {{name}} } }
            spec: { containers: [{ name: app, image: none, volumeMounts: [{{mounts}}] }], volumes: [{{volumes}}] }
        """;

    private static string Describe(PodMount mount) =>
        $"{mount.Path}: {(mount.IsFile ? "file" : mount.IsScratch ? "scratch" : string.Join(' ', mount.Files.Select(file => file.Path)))}";

    private static string Text(PodMount mount) => Encoding.UTF8.GetString(mount.Files[0].Content);

    private async Task SetSecretAsync(string name, string value) =>
        await bare.Cluster.ApplyAsync($"apiVersion: v1\nkind: Secret\nmetadata: {{name: {name}}}\nstringData: {{key: {value}}}");

    private ValueTask<string> NoticeAsync() => _notices.Reader.ReadAsync(_patience.Token);

    private Task<PodSession> OpenAsync(string workload) => PodSession.OpenAsync(
        bare.Cluster.Api, new(workload, null, null, "program", null), n => _notices.Writer.TryWrite(n), _patience.Token);
}
