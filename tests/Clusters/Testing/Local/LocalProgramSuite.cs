using System.Collections.Concurrent;
using System.Threading.Channels;
using MiniKube.Testing.Local;

namespace MiniKube.Testing.Tests.Local;

/// <summary>What holds for a local program with and without namespaces.</summary>
public abstract class LocalProgramSuite(BareCluster shared, bool hasNamespaces) : IClassFixture<BareCluster>, IDisposable
{
    protected const string Probe = "readinessProbe: {httpGet: {path: /ready, port: 80}}";

    private readonly CancellationTokenSource _patience = new(Clusters.Bare.WaitTimeout);

    protected TestCluster Cluster => shared.Cluster;

    protected string Folder { get; } = Directory.CreateTempSubdirectory("mk-local-").FullName;

    protected CancellationToken Patience => _patience.Token;

    public void Dispose()
    {
        _patience.Dispose();
        Directory.Delete(Folder, recursive: true);
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Files_follow_changes_and_a_subPath_changes_with_a_restart()
    {
        var program = await InstallAsync("""
            echo "$(cat "${1#*=}") $(cat "$FILE") $(cat "${TMPDIR:-/tmp}/k8s-webhook-server/serving-certs/a")"
            until [ "$(cat "${1#*=}")" = new ] && [ ! -L "${1#*=}b" ]; do sleep 0.05; done
            cat "$FILE"; exit 7
            """);
        await using var pod = await OpenAsync(program);
        var lines = Channel.CreateUnbounded<string>();
        var running = pod.RunAsync(line => lines.Writer.TryWrite(line), Patience);
        Assert.Equal("old old old", await lines.Reader.ReadAsync(Patience));

        await Cluster.PatchAsync("configmap/settings", """{"data": {"a": "new", "ab": null}}""", program.Namespace);

        Assert.Equal((7, "old"), (await running, await lines.Reader.ReadAsync(Patience)));
        Assert.Equal(["new new new", "new", "(exit code 7)"], await OutputAsync(pod));
        Assert.False(Path.Exists("/etc/mk-local-test") || Path.Exists("/mk-local-test.yaml"));
    }

    [Fact]
    public async Task The_default_kubeconfig_is_the_pods_and_the_users_files_stay()
    {
        var real = Path.Combine(Directory.CreateDirectory($"{Folder}/.kube").FullName, "config");
        await File.WriteAllTextAsync(real, "production");
        await File.WriteAllTextAsync($"{Folder}/notes", "mine\n");
        var program = await InstallAsync("""cmp "$KUBECONFIG" ~/.kube/config && cat ~/notes >copy; echo "$KUBECONFIG" """);
        var pod = await OpenAsync(program with { Environment = new Dictionary<string, string> { ["HOME"] = Folder } });

        var output = await OutputAsync(pod);
        await pod.DisposeAsync();

        Assert.Equal(("production", "mine\n"), (await File.ReadAllTextAsync(real), await File.ReadAllTextAsync($"{Folder}/copy")));
        Assert.Equal((false, true), (File.Exists(output[0]), File.Exists($"{Folder}/notes")));
    }

    [Fact]
    public async Task An_orphan_is_killed_with_the_program()
    {
        var program = await InstallAsync("exec 9>lock; flock 9; (sleep 600 &); echo locked; sleep 600");
        await using var pod = await OpenAsync(program);
        for (var instance = 0; instance < 2; instance++)
        {
            using var stop = new CancellationTokenSource();
            Assert.Equal(137, await pod.RunAsync(_ => stop.CancelAfter(0), stop.Token).WaitAsync(Patience));
        }
    }

    private protected Task<LocalPod> OpenAsync(LocalProgram program)
    {
        if (hasNamespaces) Assert.Null(LocalPod.WhyOneAtATime(program));
        var settings = new PodSettings { Namespaces = hasNamespaces ? null : Namespaces.None("a test"), Notice = _ => { } };
        return LocalPod.OpenAsync(Cluster.Api, program, settings, Patience);
    }

    private protected async Task<string[]> OutputAsync(LocalPod pod)
    {
        var lines = new ConcurrentQueue<string>();
        await pod.RunAsync(lines.Enqueue, Patience);
        return [.. lines];
    }

    private protected async Task<LocalProgram> InstallAsync(string script, string probe = "", string scratch = "/tmp")
    {
        var name = $"n{Guid.NewGuid():N}";
        await Cluster.ApplyAsync($$"""
            {apiVersion: v1, kind: Namespace, metadata: {name: {{name}} } }
            ---
            {apiVersion: v1, kind: ServiceAccount, metadata: {name: op} }
            ---
            {apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {a: old, ab: old} }
            ---
            apiVersion: apps/v1
            kind: Deployment
            metadata: {name: op}
            spec:
              selector: {matchLabels: {app: op} }
              template:
                metadata: {labels: {app: op} }
                spec:
                  serviceAccountName: op
                  volumes: [{name: settings, configMap: {name: settings} }, {name: tmp, emptyDir: {} }]
                  containers:
                  - name: op
                    image: op
                    command: [/op, --config=/etc/mk-local-test/a]
                    env: [{name: FILE, value: /mk-local-test.yaml}]
                    {{probe}}
                    volumeMounts:
                    - {name: tmp, mountPath: {{scratch}} }
                    - {name: settings, mountPath: /etc/mk-local-test}
                    - {name: settings, mountPath: /tmp/k8s-webhook-server/serving-certs}
                    - {name: settings, mountPath: /mk-local-test.yaml, subPath: a}
            """, name);
        return new LocalProgram("sh", "-c", script, "sh") { Namespace = name, WorkingDirectory = Folder };
    }
}
