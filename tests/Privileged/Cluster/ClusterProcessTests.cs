using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Lifecycle;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests;

/// <summary>A process that fails or is killed from outside is restarted; one that the user stopped is not.</summary>
public sealed class ClusterProcessTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-process").FullName;
    private readonly ClusterPaths _paths;
    private readonly ClusterProcess _sleeper;

    public ClusterProcessTests()
    {
        // `mk ended`, which the shell calls after a failure, is called by the tests themselves.
        _paths = ClusterPaths.From(_folder) with { Binaries = _folder };
        _paths.CreateFolders();
        _sleeper = Process("sleeper.log");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task A_log_cannot_fill_the_disk()
    {
        var process = Process("large.log");
        using var log = File.Create(process.Spec.LogFile);
        log.SetLength(100 << 20);
        await process.StartAsync(default);
        for (var waits = 0; waits < 1000 && new FileInfo(log.Name).Length > 0; waits++) await Task.Delay(20);
        await process.StopAsync(TimeSpan.FromMinutes(1), default);
        Assert.Equal(8 << 20, new FileInfo(log.Name + ".1").Length);
        Assert.InRange(new FileInfo(log.Name).Length, 0, 1000);
    }

    [Fact]
    public async Task Concurrent_starts_start_one_process()
    {
        var started = await Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(() => Process("sleeper.log").StartAsync(default))));
        Assert.Single(started, s => s);
        await StopAsync();
    }

    [Fact]
    public async Task A_failed_process_is_restarted_and_the_reason_recorded()
    {
        File.WriteAllText(Path.Combine(_folder, "failed.log"),
            "E1217 08:55:25.389732    8453 mk-store] mk-store cannot go on\n    System.IO.IOException: no space left\nF1217 08:55:25.389732    8453 mk-store] mk-store failed: wal: no space left\n");
        var first = await KilledFromOutsideAsync();
        Assert.True(await new CrashRestart(Process("failed.log"), TimeProvider.System).RunAsync(first.Pid, 1, default));
        var second = _sleeper.ReadRecord()!;
        Assert.Equal(("exit code 1: mk-store failed: wal: no space left", 1), (second.Failure, second.Restarts));
        Assert.True(_sleeper.IsRunning);

        // The first failure is reported late, or a second time.
        Assert.False(await new CrashRestart(_sleeper, TimeProvider.System).RunAsync(first.Pid, 1, default));
        await StopAsync();
    }

    [Fact]
    public async Task A_failed_process_is_restarted_on_a_full_disk()
    {
        var failed = await KilledFromOutsideAsync();
        FillDisk();
        Assert.True(await new CrashRestart(_sleeper, TimeProvider.System).RunAsync(failed.Pid, 137, default));
        Assert.Equal("killed by SIGKILL", _sleeper.ReadRecord()!.Failure);

        // A shorter record replaces a longer one.
        await StopAsync();
        Assert.True(await _sleeper.StartAsync(default));
        Assert.Null(_sleeper.ReadRecord()!.Failure);
        await StopAsync();
    }

    [Fact]
    public async Task A_restart_that_fails_is_tried_again()
    {
        await InstallFailingMkAsync();
        var failed = await KilledFromOutsideAsync();
        Assert.Equal($"ended sleeper {failed.Pid} 137 --state {_paths.Root}", await CallOfMkAsync(2));
        await _sleeper.StopAsync(default);
    }

    [Fact]
    public async Task A_process_that_cannot_be_recorded_is_killed()
    {
        await InstallFailingMkAsync();
        FillDisk();
        await Assert.ThrowsAsync<IOException>(() => _sleeper.StartAsync(default));
        Assert.Contains(" 137 ", await CallOfMkAsync(1), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_process_killed_by_the_user_is_not_restarted_until_the_user_starts_it()
    {
        Assert.True(await _sleeper.StartAsync(default));
        Assert.True(_sleeper.Kill());
        await EndAsync();
        Assert.True(_sleeper.IsStopped);
        Assert.False(await new CrashRestart(_sleeper, TimeProvider.System).RunAsync(_sleeper.ReadRecord()!.Pid, 137, default));
        Assert.True(await _sleeper.StartAsync(default));
        Assert.False(_sleeper.IsStopped);
        Assert.Null(_sleeper.ReadRecord()!.Failure);
        await StopAsync();
        Assert.True(_sleeper.IsStopped);
    }

    [Fact]
    public async Task A_pending_restart_is_cancelled_by_stop()
    {
        var failed = await KilledFromOutsideAsync();
        var restart = new CrashRestart(_sleeper, TimeProvider.System).RunAsync(failed.Pid, 137, default);
        Assert.False(await _sleeper.StopAsync(TimeSpan.FromMinutes(1), default));
        Assert.False(await restart);
        Assert.Equal("killed by SIGKILL", _sleeper.ReadRecord()!.Failure);
    }

    [Fact]
    public async Task A_running_process_that_a_new_plan_leaves_out_must_be_stopped_first()
    {
        var surplus = Process("surplus.log", "kubelet-node-2");
        Assert.True(await surplus.StartAsync(default));
        var starter = new ClusterStarter(TestKinds.Cluster(new ClusterSpec { Nodes = 1 }, _paths, TimeProvider.System),
            new Progress(TextWriter.Null, TimeProvider.System), TimeProvider.System);
        var error = Assert.Throws<ClusterException>(() => starter.RequireChangeable(new ClusterSpec { Nodes = 2 }));
        Assert.Equal("to remove kubelet-node-2 from the cluster, run `mk down` first", error.Message);
        Assert.True(await surplus.StopAsync(TimeSpan.FromMinutes(1), default));
        starter.RequireChangeable(new ClusterSpec { Nodes = 2 });
    }

    [Fact]
    public async Task A_kubelet_without_a_node_is_restarted_even_if_it_starts_before_the_other_components()
    {
        await _sleeper.StartAsync(default);
        var before = _sleeper.ReadRecord()!.Pid;
        var starter = new ClusterStarter(TestKinds.Cluster(new ClusterSpec(), _paths, TimeProvider.System),
            new Progress(TextWriter.Null, TimeProvider.System), TimeProvider.System);

        await starter.StartComponentsAsync([], [_sleeper], default);

        var after = _sleeper.ReadRecord()?.Pid;
        Assert.True(await _sleeper.StopAsync(TimeSpan.FromMinutes(1), default));
        Assert.NotEqual(before, after);
    }

    private ClusterProcess Process(string log, string name = "sleeper") => new(
        new ProcessSpec
        {
            Name = name,
            Kind = ProcessKind.LoadBalancer,
            FileName = "sleep",
            Arguments = ["600"],
            Address = "",
            LogFile = Path.Combine(_folder, log),
        },
        _paths, TimeProvider.System);

    private async Task<ProcessRecord> KilledFromOutsideAsync()
    {
        Assert.True(await _sleeper.StartAsync(default));
        Assert.True(_sleeper.Send(Signal.Kill));
        await EndAsync();
        Assert.False(_sleeper.IsStopped);
        return _sleeper.ReadRecord()!;
    }

    private void FillDisk() => File.CreateSymbolicLink(Path.Combine(_paths.Run, "sleeper.json.tmp"), "/dev/full");

    private async Task InstallFailingMkAsync()
    {
        File.WriteAllText(_paths.Binary("mk.calls"), "");
        // A child writes it. A file that this process has open while another test forks could not be run.
        await Tool.RunAsync("sh", ["-c", "cat >$0", _paths.Binary("mk")], "#!/bin/sh\necho \"$@\" >>\"$0.calls\"; exit 1\n");
        File.SetUnixFileMode(_paths.Binary("mk"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
    }

    private async Task<string?> CallOfMkAsync(int number)
    {
        for (var waits = 0; waits < 1000 && Call() is null; waits++) await Task.Delay(20);
        return Call();

        string? Call() => File.ReadAllLines(_paths.Binary("mk.calls")).ElementAtOrDefault(number - 1);
    }

    private async Task EndAsync()
    {
        while (_sleeper.IsRunning) await Task.Delay(20);
    }

    private async Task StopAsync() => Assert.True(await _sleeper.StopAsync(TimeSpan.FromMinutes(1), default));
}
