using System.Globalization;
using System.Text.RegularExpressions;
using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>Clusters on Debian 13 with its own kernel: cgroup v2, systemd 257, containerd 1.7 and AppArmor. It has one slow processor.
/// </summary>
[Collection(WithPackages.Name)]
[Trait("Part", "long")]
[Trait("Form", "Native")]
public sealed class GuestTests(PackageFixture packages) : IAsyncLifetime
{
    private const string Patiently = "--timeout 10m";
    private const double Mebibyte = 1 << 20;
    private const string Web = "curl -sS -m 5 $(mk get service web -o jsonpath={.spec.clusterIP})";

    private GuestMachine _guest = null!;

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _guest.StopAsync();

    [Fact]
    public async Task A_machine_limits_measures_and_evicts_its_pods_and_stops_them_in_order_at_a_reboot()
    {
        await StartAsync("init", $"mk init --kubelet-arg shutdown-grace-period=120s {Patiently}");
        await _guest.UntilAsync(Web, "Hello");
        await _guest.UntilAsync("mk exec deploy/web -- cat /proc/1/attr/current", "cri-containerd.apparmor.d (enforce)");
        await PodsAreLimitedAndMeasuredAsync();
        await ARebootStopsThePodsInOrderAsync();
        await ThePodsReturnAsync();
        await APodThatTakesAllMemoryIsEvictedAsync();
    }

    [Fact]
    public async Task A_local_cluster_limits_and_measures_its_pods_and_returns_after_a_reboot()
    {
        const string Up = $"mk up --nodes 1 {Patiently}";
        const string Balanced = "curl -sS -m 5 $(mk get service web -o jsonpath='{..ingress[0].ip}')";
        await StartAsync("up", Up);
        await _guest.UntilAsync(Balanced, "Hello");
        await PodsAreLimitedAndMeasuredAsync();
        await _guest.DoAsync("reboot");
        await _guest.MustRunAsync(Up);
        await _guest.UntilAsync(Balanced, "Hello");
        await _guest.MustRunAsync("mk down --wipe && ! pgrep '^mk-' && ! find /sys/fs/cgroup -name 'kubepods*' | grep .");
    }

    private static double Number(string text, string pattern)
    {
        var match = Regex.Match(text, $@"(?m)^{pattern} (\S+)");
        Assert.True(match.Success, $"no line matches {pattern}:\n{text}");
        return double.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture);
    }

    private async Task StartAsync(string name, string command)
    {
        _guest = new GuestMachine(name);
        await _guest.DoAsync($"start {packages.Deb}");
        (await _guest.MustRunAsync("stat --file-system --format %T /sys/fs/cgroup")).MustSay("cgroup2fs");
        await _guest.MustRunAsync(command);
        // The probe makes the web server fork, and this kernel panics if a process is killed in a fork, as it can be at a reboot.
        await _guest.MustRunAsync("sed /readinessProbe:/,/periodSeconds:/d /usr/share/doc/minikube-mk/examples/web.yaml"
            + " | kubectl --kubeconfig /var/lib/mk/conf/admin.conf apply -f -");
    }

    private async Task PodsAreLimitedAndMeasuredAsync()
    {
        await _guest.MustRunAsync("mk apply -f -", "limits.yaml");
        await _guest.UntilAsync("mk exec busy -- ls /m/full");
        var limits = await _guest.MustRunAsync("mk exec busy -- sh -c 'cd /sys/fs/cgroup; cat cpu.max memory.max; df -m /m'");
        Assert.Matches(@"(?s)^5500 100000\n104857600\n.*tmpfs +100 ", limits.Output);
        await _guest.UntilAsync("mk get pod oom -o jsonpath={.status.phase}", "Failed");
        (await _guest.MustRunAsync("mk get pod oom -o jsonpath='{..terminated.exitCode} {..terminated.reason}'")).MustSay("137 OOMKilled");
        await TheMetricsAreThoseOfTheKernelAsync();
        await _guest.UntilAsync("mk top pod busy", "busy");
        await _guest.MustRunAsync("mk delete pod busy oom");
    }

    /// <summary>Each counter must lie between what the kernel said before and after it.</summary>
    private async Task TheMetricsAreThoseOfTheKernelAsync()
    {
        const string Kernel = "mk exec busy -- cat /sys/fs/cgroup/cpu.stat";
        const string Cadvisor = "mk get --raw /api/v1/nodes/$(mk get pod busy -o jsonpath={.spec.nodeName})/proxy/metrics/cadvisor";
        var before = (await _guest.MustRunAsync(Kernel)).Output;
        var metrics = (await _guest.MustRunAsync(Cadvisor)).Output;
        var after = (await _guest.MustRunAsync(Kernel)).Output;
        double Metric(string name) => Number(metrics, $$"""container_{{name}}\{.*container="busy".*\}""");

        Assert.NotEqual(0, Number(before, "nr_throttled"));
        Assert.InRange(Metric("cpu_usage_seconds_total") * 1e6, Number(before, "usage_usec"), Number(after, "usage_usec"));
        Assert.InRange(Metric("cpu_cfs_throttled_seconds_total") * 1e6, Number(before, "throttled_usec"), Number(after, "throttled_usec"));
        Assert.InRange(Metric("cpu_cfs_throttled_periods_total"), Number(before, "nr_throttled"), Number(after, "nr_throttled"));
        Assert.Equal(5500, Metric("spec_cpu_quota"));
        Assert.InRange(Metric("memory_working_set_bytes") / Mebibyte, 40, 50);
    }

    private async Task ARebootStopsThePodsInOrderAsync()
    {
        await _guest.MustRunAsync("sh", "interruptible");
        await _guest.MustRunAsync("mk apply -f -", "shutdown.yaml");
        await _guest.UntilAsync("mk get pods -l test=shutdown | grep -c ' 1/1 *Running'", "5");
        var conflicts = await _guest.MustRunAsync("systemctl show 'kubepods*.slice' --property Conflicts | sort -u | xargs");
        Assert.Equal("Conflicts=\n", conflicts.Output);

        await _guest.DoAsync("reboot");

        var log = (await _guest.MustRunAsync("cat /srv/shutdown/log")).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        Assert.Contains("worker ended with 0", log);
        Assert.Equal(["slow preStop", "slow got INT", "slow ended", "critical got TERM"],
            log.Where(line => !line.StartsWith("worker", StringComparison.Ordinal)));
    }

    /// <summary>Only the pod that may not restart has failed, and its Job tries again.</summary>
    private async Task ThePodsReturnAsync()
    {
        await _guest.UntilAsync("mk get pods | grep -c ' 1/1 *Running'", "8");
        await _guest.UntilAsync(Web, "Hello");
        var ended = await _guest.MustRunAsync("mk get pods -A --field-selector status.phase!=Running -o name");
        Assert.Matches(@"^pod/retries-\w+\n$", ended.Output);
        Assert.Equal("", (await _guest.MustRunAsync("mk get jobs -o jsonpath={..succeeded}")).Output);
        await _guest.UntilAsync("mk get events --field-selector reason=Rebooted", "Node guest has been rebooted");
        await _guest.UntilAsync("mk doctor --all", "✓ a name resolves on each node");
    }

    private async Task APodThatTakesAllMemoryIsEvictedAsync()
    {
        const string Store = "systemctl show mk-store --property MainPID";
        var store = (await _guest.MustRunAsync(Store)).Output;
        await _guest.MustRunAsync("mk apply -f -", "hog.yaml");
        await _guest.UntilAsync("mk get pod hog -o jsonpath='{.status.phase} {.status.reason}'", "Failed Evicted");

        // The memory is free again, but the pressure lasts.
        await _guest.UntilAsync("mk get node guest -o jsonpath={.spec.taints}", "memory-pressure");
        await _guest.MustRunAsync("mk run late --image busybox:1.35 -- sleep 3600");
        await _guest.UntilAsync("mk get pod late -o jsonpath='{.status.conditions[0].message}'", "untolerated taint");
        (await _guest.RunAsync("mk status")).MustFail().MustSay("memory");
        (await _guest.RunAsync("mk doctor")).MustFail().MustSay("memory");
        await _guest.UntilAsync(Web, "Hello");
        Assert.Equal(store, (await _guest.MustRunAsync(Store)).Output);
    }
}
