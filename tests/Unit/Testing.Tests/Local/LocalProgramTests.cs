using System.Collections.Concurrent;
using System.Threading.Channels;
using MiniKube.Testing.Local;

namespace MiniKube.Testing.Tests.Local;

public sealed class LocalProgramTests(BareCluster shared) : IClassFixture<BareCluster>, IDisposable
{
    private const string Probe = "readinessProbe: {httpGet: {path: /ready, port: 80}}";

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-local-").FullName;
    private readonly CancellationTokenSource _patience = new(Clusters.Bare.WaitTimeout);

    public void Dispose()
    {
        _patience.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Files_follow_changes_and_a_subPath_changes_with_a_restart(bool hasNamespaces)
    {
        var program = await InstallAsync("""
            echo "$(cat "${1#*=}") $(cat "$FILE") $(cat "${TMPDIR:-/tmp}/k8s-webhook-server/serving-certs/a")"
            until [ "$(cat "${1#*=}")" = new ] && [ ! -L "${1#*=}b" ]; do sleep 0.05; done
            cat "$FILE"; exit 7
            """);
        await using var pod = await OpenAsync(program, hasNamespaces);
        var lines = Channel.CreateUnbounded<string>();
        var running = pod.RunAsync(line => lines.Writer.TryWrite(line), _patience.Token);
        Assert.Equal("old old old", await lines.Reader.ReadAsync(_patience.Token));

        await shared.Cluster.PatchAsync("configmap/settings", """{"data": {"a": "new", "ab": null}}""", program.Namespace);

        Assert.Equal((7, "old"), (await running, await lines.Reader.ReadAsync(_patience.Token)));
        Assert.Equal(["new new new", "new", "(exit code 7)"], await OutputAsync(pod));
        Assert.False(Path.Exists("/etc/mk-local-test") || Path.Exists("/mk-local-test.yaml"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task The_default_kubeconfig_is_the_pods_and_the_users_files_stay(bool hasNamespaces)
    {
        var real = Path.Combine(Directory.CreateDirectory($"{_folder}/.kube").FullName, "config");
        await File.WriteAllTextAsync(real, "production");
        await File.WriteAllTextAsync($"{_folder}/notes", "mine\n");
        var program = await InstallAsync("""cmp "$KUBECONFIG" ~/.kube/config && cat ~/notes >copy; echo "$KUBECONFIG" """);
        var pod = await OpenAsync(program with { Environment = new Dictionary<string, string> { ["HOME"] = _folder } }, hasNamespaces);

        var output = await OutputAsync(pod);
        await pod.DisposeAsync();

        Assert.Equal(("production", "mine\n"), (await File.ReadAllTextAsync(real), await File.ReadAllTextAsync($"{_folder}/copy")));
        Assert.Equal((false, true), (File.Exists(output[0]), File.Exists($"{_folder}/notes")));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_orphan_is_killed_with_the_program(bool hasNamespaces)
    {
        var program = await InstallAsync("exec 9>lock; flock 9; (sleep 600 &); echo locked; sleep 600");
        await using var pod = await OpenAsync(program, hasNamespaces);
        for (var instance = 0; instance < 2; instance++)
        {
            using var stop = new CancellationTokenSource();
            Assert.Equal(137, await pod.RunAsync(_ => stop.CancelAfter(0), stop.Token).WaitAsync(_patience.Token));
        }
    }

    [Fact]
    public async Task The_in_cluster_configuration_works_in_a_network_of_its_own()
    {
        await using var pod = await OpenAsync(await InstallAsync("""
            uname -n; cd /var/run/secrets/kubernetes.io/serviceaccount
            curl -sS --cacert ca.crt -H "Authorization: Bearer $(cat token)" \
              "https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/api/v1/nodes"
            """), hasNamespaces: true);

        var output = await OutputAsync(pod);

        Assert.Equal(pod.PodName, output[0]);
        Assert.Contains(output, line => line.Contains(pod.User, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Two_programs_have_the_same_low_port_and_the_same_path_in_tmp()
    {
        const string server = """
            mkdir /tmp/mk-local-test && exec perl -MIO::Socket::INET -e '$SIG{TERM} = sub { exit 5 };
              $s = IO::Socket::INET->new(LocalAddr => "127.0.0.1:80", Listen => 5) or die;
              while ($c = $s->accept) { sysread $c, $_, 999; print $c "HTTP/1.0 ", (/ready/ && $n++ ? 200 : 503), " x\r\n\r\n"; close $c }'
            """;
        await using var first = await shared.Cluster.RunLocalAsync(await InstallAsync(server, Probe));
        await using var second = await shared.Cluster.RunLocalAsync(await InstallAsync(server, Probe));

        Assert.Equal((5, 5), (await first.StopAsync(_patience.Token), await second.StopAsync(_patience.Token)));
        Assert.False(Path.Exists("/tmp/mk-local-test"));
    }

    [Fact]
    public async Task A_program_that_ends_too_early_is_reported_with_its_output()
    {
        var program = await InstallAsync("echo no licence >&2; exit 3", Probe);

        var error = await Assert.ThrowsAsync<TestClusterException>(() => shared.Cluster.RunLocalAsync(program));

        Assert.StartsWith("The program ended before it was ready", error.Message, StringComparison.Ordinal);
        Assert.EndsWith("no licence\n  (exit code 3)", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_program_that_clears_its_volume_deletes_nothing_of_the_machine()
    {
        var home = Directory.CreateDirectory($"{_folder}/data/home").FullName;
        await File.WriteAllTextAsync($"{home}/notes", "mine");
        var program = await InstallAsync("ls -A data; rm -rf data/*", scratch: $"{_folder}/data");
        await using var pod = await OpenAsync(program with { Environment = new Dictionary<string, string> { ["HOME"] = home } }, true);

        Assert.Equal(["(exit code 0)"], await OutputAsync(pod));
        Assert.Equal("mine", await File.ReadAllTextAsync($"{home}/notes"));
    }

    [Fact]
    public async Task A_volume_that_would_hide_all_files_is_refused()
    {
        var program = await InstallAsync("true", scratch: "/");

        var error = await Assert.ThrowsAsync<TestClusterException>(() => OpenAsync(program, hasNamespaces: true));

        Assert.Contains("the volume at / would hide the program", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(false, 4)]
    [InlineData(true, 143)]
    public async Task A_program_whose_files_have_changed_starts_again_unless_it_is_stopped(bool isStopped, int code)
    {
        var program = await InstallAsync($$"""
            [ "$(cat "$FILE")" = new ] && exit 4
            echo started; until [ "$(cat "${1#*=}")" = new ]; do sleep 0.05; done
            echo changed; exec sleep {{(isStopped ? 600 : 0)}}
            """);
        var lines = Channel.CreateUnbounded<string>();
        await using var running = await shared.Cluster.RunLocalAsync(program with { Output = line => lines.Writer.TryWrite(line) });
        Assert.Equal("started", await lines.Reader.ReadAsync(_patience.Token));

        await shared.Cluster.PatchAsync("configmap/settings", """{"data": {"a": "new"}}""", program.Namespace);

        Assert.Equal("changed", await lines.Reader.ReadAsync(_patience.Token));
        Assert.Equal(code, await (isStopped ? running.StopAsync(_patience.Token) : running.WaitForExitAsync(_patience.Token)));
        Assert.Equal(!isStopped, await lines.Reader.ReadAsync(_patience.Token) == "(exit code 0)");
        Assert.Equal(!isStopped, lines.Reader.TryRead(out _));
    }

    [Fact]
    public async Task Python_is_told_not_to_hold_back_its_output()
    {
        await using var pod = await OpenAsync(await InstallAsync("echo ${PYTHONUNBUFFERED:+set}"), hasNamespaces: false);

        Assert.Equal(["set", "(exit code 0)"], await OutputAsync(pod));
    }

    [Theory]
    [InlineData("#! /gone/venv/python -u\n", "needs /gone/venv/python, which does not exist")]
    [InlineData("#!/bin/sh\r\n", "has Windows line endings")]
    public void A_script_that_cannot_start_is_refused_with_the_reason(string script, string reason)
    {
        File.WriteAllText($"{_folder}/op", script);
        if (!OperatingSystem.IsWindows()) File.SetUnixFileMode($"{_folder}/op", UnixFileMode.UserRead | UnixFileMode.UserExecute);

        var error = Assert.Throws<TestClusterException>(() => ProgramFile.Find(new LocalProgram($"{_folder}/op")));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
    }

    private Task<LocalPod> OpenAsync(LocalProgram program, bool hasNamespaces)
    {
        if (hasNamespaces) Assert.Null(LocalPod.WhyOneAtATime(program));
        var settings = new PodSettings { Namespaces = hasNamespaces ? null : Namespaces.None("a test"), Notice = _ => { } };
        return LocalPod.OpenAsync(shared.Cluster.Api, program, settings, _patience.Token);
    }

    private async Task<string[]> OutputAsync(LocalPod pod)
    {
        var lines = new ConcurrentQueue<string>();
        await pod.RunAsync(lines.Enqueue, _patience.Token);
        return [.. lines];
    }

    private async Task<LocalProgram> InstallAsync(string script, string probe = "", string scratch = "/tmp")
    {
        var name = $"n{Guid.NewGuid():N}";
        await shared.Cluster.ApplyAsync($$"""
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
        return new LocalProgram("sh", "-c", script, "sh") { Namespace = name, WorkingDirectory = _folder };
    }
}
