using System.Threading.Channels;

namespace MiniKube.Testing.Tests.Local;

public sealed class ProgramInNamespacesTests(BareCluster shared) : LocalProgramSuite(shared, hasNamespaces: true)
{
    [Fact]
    public async Task The_in_cluster_configuration_works_in_a_network_of_its_own()
    {
        await using var pod = await OpenAsync(await InstallAsync("""
            uname -n; cd /var/run/secrets/kubernetes.io/serviceaccount
            curl -sS --cacert ca.crt -H "Authorization: Bearer $(cat token)" \
              "https://$KUBERNETES_SERVICE_HOST:$KUBERNETES_SERVICE_PORT/api/v1/nodes"
            """));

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
        await using var first = await Cluster.RunLocalAsync(await InstallAsync(server, Probe));
        await using var second = await Cluster.RunLocalAsync(await InstallAsync(server, Probe));

        Assert.Equal((5, 5), (await first.StopAsync(Patience), await second.StopAsync(Patience)));
        Assert.False(Path.Exists("/tmp/mk-local-test"));
    }

    [Fact]
    public async Task A_program_that_clears_its_volume_deletes_nothing_of_the_machine()
    {
        var home = Directory.CreateDirectory($"{Folder}/data/home").FullName;
        await File.WriteAllTextAsync($"{home}/notes", "mine");
        var program = await InstallAsync("ls -A data; rm -rf data/*", scratch: $"{Folder}/data");
        await using var pod = await OpenAsync(program with { Environment = new Dictionary<string, string> { ["HOME"] = home } });

        Assert.Equal(["(exit code 0)"], await OutputAsync(pod));
        Assert.Equal("mine", await File.ReadAllTextAsync($"{home}/notes"));
    }

    [Fact]
    public async Task A_volume_that_would_hide_all_files_is_refused()
    {
        var program = await InstallAsync("true", scratch: "/");

        var error = await Assert.ThrowsAsync<TestClusterException>(() => OpenAsync(program));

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
        await using var running = await Cluster.RunLocalAsync(program with { Output = line => lines.Writer.TryWrite(line) });
        Assert.Equal("started", await lines.Reader.ReadAsync(Patience));

        await Cluster.PatchAsync("configmap/settings", """{"data": {"a": "new"}}""", program.Namespace);

        Assert.Equal("changed", await lines.Reader.ReadAsync(Patience));
        Assert.Equal(code, await (isStopped ? running.StopAsync(Patience) : running.WaitForExitAsync(Patience)));
        Assert.Equal(!isStopped, await lines.Reader.ReadAsync(Patience) == "(exit code 0)");
        Assert.Equal(!isStopped, lines.Reader.TryRead(out _));
    }

    [Fact]
    public async Task A_program_that_ends_too_early_is_reported_with_its_output()
    {
        var program = await InstallAsync("echo no licence >&2; exit 3", Probe);

        var error = await Assert.ThrowsAsync<TestClusterException>(() => Cluster.RunLocalAsync(program));

        Assert.StartsWith("The program ended before it was ready", error.Message, StringComparison.Ordinal);
        Assert.EndsWith("no licence\n  (exit code 3)", error.Message, StringComparison.Ordinal);
    }
}
