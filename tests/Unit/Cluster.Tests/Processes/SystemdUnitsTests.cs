using System.Diagnostics;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests.Processes;

public sealed class SystemdUnitsTests : IDisposable
{
    private readonly FakeSystemd _systemd = new();

    public void Dispose() => _systemd.Dispose();

    [Theory]
    [InlineData("--name=a,b:/c", "--name=a,b:/c")]
    [InlineData("", "\"\"")]
    [InlineData(";", "\";\"")]
    [InlineData("a b", "\"a b\"")]
    [InlineData("10% of $HOME", "\"10%% of $$HOME\"")]
    [InlineData("\"\\\n'", "\"\\\"\\\\\\x0a'\"")]
    public void Arguments_stay_text(string argument, string word) => Assert.Equal(word, UnitFiles.Word(argument));

    [Fact]
    public async Task Installing_enables_the_units_and_starts_no_process()
    {
        var store = _systemd.Spec("store", "mk-store") with { Environment = new Dictionary<string, string> { ["KEY"] = "se\"$cret" } };

        await _systemd.Units.InstallAsync([store, _systemd.Spec("containerd", "containerd")], default);

        const string Shared = "mk-prepare.service mk-logs.service mk-pods.service mk-shutdown.service";
        Assert.Equal([$"enable --quiet {Shared} mk-store.service mk-containerd.service", $"start --job-mode=ignore-dependencies {Shared}"],
            _systemd.Calls);
        Assert.Superset(new HashSet<string> { "Restart=always", "StartLimitIntervalSec=0", "KillMode=process", "Delegate=yes" },
            File.ReadLines($"{_systemd.Host.Units}/mk-containerd.service").ToHashSet());
        Assert.DoesNotContain("cret", File.ReadAllText($"{_systemd.Host.Units}/mk-store.service"), StringComparison.Ordinal);
        var environment = $"{_systemd.Paths.Root}/systemd/store-a.env";
        Assert.Equal("KEY=\"se\\\"\\$cret\"\n", File.ReadAllText(environment));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(environment));
    }

    [Fact]
    public async Task A_unit_that_has_left_the_plan_is_removed()
    {
        await _systemd.Units.InstallAsync([_systemd.Spec("store", "s"), _systemd.Spec("proxy", "p")], default);
        await _systemd.Units.InstallAsync([_systemd.Spec("proxy", "p")], default);

        Assert.Contains("disable --quiet --now mk-store.service", _systemd.Calls);
        Assert.False(File.Exists($"{_systemd.Host.Units}/mk-store.service"));
    }

    [Fact]
    public async Task Only_the_units_of_the_state_folder_are_removed()
    {
        await _systemd.Units.InstallAsync([_systemd.Spec("store", "s")], default);
        var foreign = $"{_systemd.Host.Units}/mk-of-the-user.service";
        File.WriteAllText(foreign, "[Service]\n");

        await new SystemdUnits(new ClusterPaths("/other"), _systemd.Host).RemoveAsync(default);
        Assert.Equal(2, _systemd.Calls.Length);
        await _systemd.Units.RemoveAsync(default);

        Assert.Equal([foreign], Directory.GetFiles(_systemd.Host.Units));
        Assert.Contains("stop kubepods.slice", _systemd.Calls);
        Assert.False(Directory.Exists(_systemd.Host.Records));
    }

    [Fact]
    public async Task A_proxy_setting_outlives_an_update_without_it()
    {
        var files = new UnitFiles(_systemd.Paths, _systemd.Host);
        await _systemd.Units.InstallAsync([_systemd.Spec("store", "s")], default);
        var first = files.Shared(name => name is "HTTPS_PROXY" or "PATH" ? "old" : null).Single(f => f.IsPrivate);
        File.WriteAllText(first.Path, first.Text);

        var second = files.Shared(name => name == "PATH" ? "new" : null).Single(f => f.IsPrivate);

        Assert.StartsWith("PATH=\"new\"\n", second.Text, StringComparison.Ordinal);
        Assert.Contains("HTTPS_PROXY=\"old\"\n", second.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task After_a_reboot_nothing_runs_until_the_machine_is_prepared()
    {
        await _systemd.Units.InstallAsync([_systemd.Spec("store", "s")], default);
        Directory.Delete(_systemd.Host.Records, recursive: true);
        string[] run = ["run", "store-a", _systemd.Paths.Log("store-a"), "true"];

        Assert.Equal(1, (await _systemd.SuperviseAsync(["prepare", "false"])).ExitCode);
        Assert.Equal(1, (await _systemd.SuperviseAsync(run)).ExitCode);
        Assert.Equal($"prepare --state {_systemd.Paths.Root}\n", (await _systemd.SuperviseAsync(["prepare", "echo"])).Require());
        Assert.Equal(0, (await _systemd.SuperviseAsync(run)).ExitCode);
        Assert.Empty((await _systemd.SuperviseAsync(["prepare", "echo"])).Require());
    }

    [Theory]
    [InlineData("pause", "")]
    [InlineData("database", "waiting\n")]
    public async Task A_shutdown_waits_for_containers_but_not_for_sandboxes(string program, string output)
    {
        await _systemd.Units.InstallAsync([_systemd.Spec("store", "s")], default);
        using var process = Process.Start(new ProcessStartInfo(_systemd.Program(program, "#!/bin/sh\ntrap '' TERM; echo; read -r _"))
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        })!;
        await process.StandardOutput.ReadLineAsync();
        _systemd.Program("systemctl", "#!/bin/sh\n[ $1 = kill ] || echo stopping");
        _systemd.Program("find", $"#!/bin/sh\n[ -e $0.empty ] || echo {process.Id}");
        // The cgroup is empty after the first pause.
        var folder = Path.GetDirectoryName(_systemd.Program("sleep", "#!/bin/sh\necho waiting; touch ${0%/*}/find.empty"));

        var result = await _systemd.SuperviseAsync(["end-pods", "60", "mk-containerd.service"], ("PATH", $"{folder}:/usr/bin:/bin"));

        Assert.Equal(output, result.Require());
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        Assert.Equal(program == "pause", process.ExitCode == 137);
    }

    [Fact]
    public async Task A_log_cannot_fill_the_disk()
    {
        await _systemd.Units.InstallAsync([_systemd.Spec("store", "s")], default);
        var (large, small) = (_systemd.Paths.Log("large"), _systemd.Paths.Log("small"));
        File.WriteAllText(large, "0123456789");
        File.WriteAllText(small, "012345678");
        // The first pause ends the loop.
        var folder = Path.GetDirectoryName(_systemd.Program("sleep", "#!/bin/sh\nkill $PPID"));

        await _systemd.SuperviseAsync(["trim-logs", "10"], ("PATH", $"{folder}:/usr/bin:/bin"));

        Assert.Equal(("", "0123456789", "012345678"), (File.ReadAllText(large), File.ReadAllText(large + ".1"), File.ReadAllText(small)));
    }
}
