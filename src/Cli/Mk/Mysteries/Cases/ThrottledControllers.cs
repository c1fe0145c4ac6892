using System.Globalization;
using MiniKube.Cli.Mk.Doctor;
using MiniKube.Machinery.Api.Types.Apps;
using MiniKube.Machinery.Api.Types.Coordination;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Mysteries.Cases;

/// <summary>The controller managers are moved to a cgroup with a CPU limit. In a static pod, the liveness probe would end that.</summary>
internal sealed class ThrottledControllers() : Mystery("lost-in-the-mail", Grade.Hard, "Deployments are accepted, and then nothing happens")
{
    private static bool IsUnified => File.Exists("/sys/fs/cgroup/cgroup.controllers");

    private static string Hierarchy => IsUnified ? "/sys/fs/cgroup" : "/sys/fs/cgroup/cpu";

    private static string Group => Hierarchy + "/mk/background";

    private static CpuLimit Limit => new(0.001, $"{Group}/{(IsUnified ? "cpu.max" : "cpu.cfs_quota_us")}");

    public override Story Tell(Cast cast) => new()
    {
        Report = $"""
            We applied `{cast.App}` in the namespace `{cast.Namespace}`, and kubectl said "created". Since then nothing has happened: no
            pods and no errors. Other teams have lost deployments too. The platform team says that every process is running.
            """,
        Hints =
        [
            "Who turns a Deployment into pods? See in `kubectl get leases -n kube-system -o yaml` when it was last active.",
            "The controller managers run, but hardly get anything done. Take a pid from `mk status`, and read `/proc/PID/cgroup`.",
            $"Their cgroup allows a thousandth of a CPU, and its `cpu.stat` shows the throttling. Lift the limit in `{Limit.File}`.",
        ],
        Cause = """
            The controller managers were meant to get a limit of one CPU, and got 1m. They kept running, but the kernel let them work for
            only a millisecond each second, too little even to renew their Lease. The API still accepted everything. Give the control plane
            CPU requests, but no CPU limits.
            """,
        Investigation =
        [
            cast.Kubectl("get deployments,replicasets"), "mk status | grep ^controller-manager",
            $"grep '' {Group}/cgroup.procs {Group}/cpu.stat {Limit.File}",
        ],
        Repair = [$"echo {Limit.Unlimited} > {Limit.File}"],
    };

    public override string? Needs(ClusterSpec spec) =>
        spec.HasStaticPods ? "the default layout; after `mk down`, start a second cluster with `mk up --state DIR`" : null;

    public override async Task BreakAsync(Scene scene)
    {
        Throttle(scene.Processes(ProcessKind.ControllerManager).Select(p => p.Find()).OfType<ProcessStat>());
        // Until the Lease has run out, the leader might still get a little work done.
        await scene.UntilAsync(async () =>
            await scene.CheckProcessesAsync(ProcessKind.ControllerManager) is not null && !await HasLeaderAsync(scene));
        await scene.DeployAsync(App(scene));
    }

    public override async Task<string?> CheckAsync(Scene scene) => await scene.CheckAsync(App(scene))
        ?? await scene.CheckProcessesAsync(ProcessKind.ControllerManager)
        ?? Reasons.Unless(MachineReader.CpuLimits(await scene.Cluster.Monitor.ReadStatusAsync(TimeSpan.Zero, scene.CancellationToken))
            .Values.All(limit => limit.File != Limit.File || limit.Cores >= 0.5), Reasons.Cause);

    public override Task RestoreMachineAsync(Scene scene)
    {
        if (Directory.Exists(Group)) RemoveGroup();
        return Task.CompletedTask;
    }

    private static async Task<bool> HasLeaderAsync(Scene scene) =>
        await scene.FindAsync<Lease>("kube-controller-manager", "kube-system") is { Spec: { } lease }
        && lease.RenewTime?.Value.AddSeconds(lease.LeaseDurationSeconds ?? 0) > scene.Time.GetUtcNow();

    private static void Throttle(IEnumerable<ProcessStat> processes)
    {
        Directory.CreateDirectory(Group);
        if (!File.Exists(Limit.File)) throw new CommandException("the kernel of this machine does not support this mystery");
        foreach (var process in processes) File.WriteAllText(Group + "/cgroup.procs", $"{process.Pid}");
        if (!IsUnified) File.WriteAllText(Group + "/cpu.cfs_period_us", "1000000");
        File.WriteAllText(Limit.File, IsUnified ? "1000 1000000" : "1000");
    }

    /// <summary>Each process returns to the cgroup of the shell that waits for it, which is where it was started.</summary>
    private static void RemoveGroup()
    {
        if (File.Exists(Limit.File)) File.WriteAllText(Limit.File, Limit.Unlimited);
        foreach (var pid in File.ReadAllLines(Group + "/cgroup.procs"))
        {
            if (ProcessStat.Read(int.Parse(pid, CultureInfo.InvariantCulture)) is not { } process) continue;
            var origin = File.ReadLines($"/proc/{process.ParentPid}/cgroup").Select(line => line.Split(':', 3))
                .First(fields => fields[1].Split(',').Contains(IsUnified ? "" : "cpu"))[2];
            File.WriteAllText($"{Hierarchy}{origin}/cgroup.procs", pid);
        }

        Directory.Delete(Group);
    }

    private static Deployment App(Scene scene) => Workloads.Web(scene.Cast.App, 2);
}
