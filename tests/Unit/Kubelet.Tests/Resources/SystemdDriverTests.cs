using System.Globalization;
using Microsoft.Extensions.Logging.Abstractions;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Node.Kubelet.Configuration;
using MiniKube.Node.Kubelet.Resources;

namespace MiniKube.Kubelet.Tests.Resources;

/// <summary>The cgroup driver systemd, with a folder for cgroup v2 and a fake of systemd that keeps slices in it.</summary>
public sealed class SystemdDriverTests : ISlices, IDisposable
{
    private const string First = "/kubepods/ns-my-shop/podu-1";
    private const string Second = "/kubepods/ns-my-shop/podu-2";
    private const string Namespace = "kubepods-ns_my_shop";

    private static readonly CgroupLimits Limited = new(1024, 50_500, 64 << 20, 100);
    private static readonly KubeletOptions Flags = new() { Kubeconfig = "k" };

    private readonly string _mount = Directory.CreateTempSubdirectory("mk-slices-").FullName;
    private readonly List<string> _calls = [];
    private readonly SystemdPodCgroups _cgroups;
    private bool _isDown;

    public SystemdDriverTests()
    {
        File.WriteAllText($"{_mount}/cgroup.controllers", "cpu memory pids");
        _cgroups = NewKubelet();
    }

    public void Dispose() => Directory.Delete(_mount, recursive: true);

    [Theory]
    [InlineData("/", "/")]
    [InlineData("/my-node/kubepods", "/my_node.slice/my_node-kubepods.slice")]
    [InlineData(First, $"/kubepods.slice/{Namespace}.slice/{Namespace}-podu_1.slice")]
    public void Each_step_of_a_name_is_a_slice(string name, string path)
    {
        Assert.Equal(path, CgroupDriver.Systemd.PathOf(name));
        Assert.Equal(name, CgroupDriver.Cgroupfs.PathOf(name));
    }

    [Fact]
    public void Limits_are_properties_of_slices()
    {
        _cgroups.LimitNamespaces("/", 500);
        Assert.True(_cgroups.Ensure(First, Limited));
        _cgroups.Ensure(Second, new CgroupLimits(2, null, null));

        Assert.Equal(
        [
            $"start {Namespace}.slice CPUWeight=39 TasksMax=500",
            $"start {Namespace}-podu_1.slice CPUWeight=39 CPUQuotaPerSecUSec=510000 MemoryMax=67108864 TasksMax=100",
            $"change {Namespace}.slice CPUWeight=40",
            $"start {Namespace}-podu_2.slice CPUWeight=1 CPUQuotaPerSecUSec={ulong.MaxValue}",
        ], _calls);
    }

    [Fact]
    public void Only_changes_reach_systemd()
    {
        _cgroups.Ensure(First, Limited);
        _calls.Clear();

        _cgroups.Ensure(First, Limited with { MemoryBytes = null });
        _cgroups.Ensure(First, Limited);
        _cgroups.Ensure(First, Limited with { MemoryBytes = 128 << 20 });
        _cgroups.LimitNamespaces("/", 7);

        Assert.Equal([$"change {Namespace}-podu_1.slice MemoryMax=134217728", $"change {Namespace}.slice TasksMax=7"], _calls);
    }

    [Fact]
    public void A_slice_gets_a_CPU_period_that_is_not_the_default()
    {
        _cgroups.Ensure(First, Limited);
        _calls.Clear();

        _cgroups.Ensure(First, Limited with { CpuPeriod = 10_000, CpuQuotaMicroseconds = 5050 });

        Assert.Equal([$"change {Namespace}-podu_1.slice CPUQuotaPeriodUSec=10000"], _calls);
    }

    [Fact]
    public void A_restarted_kubelet_finds_measures_and_removes_the_slices()
    {
        _cgroups.Ensure(First, Limited);
        _cgroups.Ensure(Second, Limited);
        var pod = _mount + CgroupDriver.Systemd.PathOf(First);
        File.WriteAllText($"{pod}/memory.current", "4096");
        Directory.CreateDirectory($"{pod}/cri-containerd-id.scope");
        var restarted = NewKubelet();
        _calls.Clear();

        Assert.Equal([("u-1", First), ("u-2", Second)], restarted.List("/").Order());
        Assert.Equal(4096, restarted.Measure(First).MemoryBytes);
        Assert.True(restarted.Remove(First));
        Assert.True(restarted.Remove(Second));
        Assert.True(restarted.Remove(Second));

        Assert.Equal([$"stop {Namespace}-podu_1.slice", $"start {Namespace}.slice CPUWeight=39", $"stop {Namespace}-podu_2.slice",
            $"stop {Namespace}.slice"], _calls);
    }

    [Fact]
    public void What_systemd_has_missed_is_repeated()
    {
        _cgroups.Ensure(First, Limited);
        _isDown = true;
        Assert.Throws<IOException>(() => _cgroups.Ensure(First, Limited with { Pids = 5 }));
        Assert.False(_cgroups.Remove(First));
        _isDown = false;

        _cgroups.Ensure(First, Limited with { Pids = 5 });

        Assert.EndsWith("TasksMax=5", _calls[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void The_driver_comes_from_the_flag_or_the_file()
    {
        var file = new KubeletConfiguration("cgroupDriver: systemd");
        Assert.Equal(CgroupDriver.Cgroupfs, KubeletSettings.From(Flags, "m").CgroupDriver);
        Assert.Equal("cgroupfs", file.Complete(Flags with { CgroupDriver = "cgroupfs" }).CgroupDriver);
        Assert.Equal("systemd", (string?)KubeletConfiguration.Of(KubeletSettings.From(file.Complete(Flags), "m"))["cgroupDriver"]);
    }

    [Theory]
    [InlineData("Systemd", "/", "--cgroup-driver")]
    [InlineData("", "/", "--cgroup-driver")]
    [InlineData("systemd", "/kubelet.slice", "--cgroup-root")]
    public void A_wrong_value_is_refused_by_name(string driver, string root, string flag) => Assert.Contains(flag,
        Assert.Throws<FlagException>(() => KubeletSettings.From(Flags with { CgroupDriver = driver, CgroupRoot = root }, "m")).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("/run/systemd/system", "systemd is not running on this machine")]
    [InlineData("/run/dbus/system_bus_socket", "D-Bus is not running on this machine")]
    [InlineData("", null)]
    public void The_machine_needs_systemd_and_its_bus(string missing, string? obstacle) =>
        Assert.Equal(obstacle, SystemdSlices.FindObstacle(path => path != missing));

    void ISlices.Start(string unit, IReadOnlyDictionary<string, ulong> properties) => Set("start", unit, properties);

    void ISlices.Change(string unit, IReadOnlyDictionary<string, ulong> properties) => Set("change", unit, properties);

    void ISlices.Remove(string unit) => Directory.Delete(Call($"stop {unit}", unit), recursive: true);

    private SystemdPodCgroups NewKubelet() => new(new PodCgroups(_mount), this, NullLogger.Instance);

    private void Set(string verb, string unit, IReadOnlyDictionary<string, ulong> properties)
    {
        var text = string.Join(' ', properties.Select(p => $"{p.Key}={p.Value}"));
        var folder = Directory.CreateDirectory(Call($"{verb} {unit} {text}", unit));
        if (properties.TryGetValue("CPUWeight", out var weight))
            File.WriteAllText($"{folder.FullName}/cpu.weight", weight.ToString(CultureInfo.InvariantCulture));
    }

    /// <returns>The folder of the slice.</returns>
    private string Call(string call, string unit)
    {
        if (_isDown) throw new IOException("systemd does not respond");
        _calls.Add(call);
        return _mount + CgroupDriver.Systemd.PathOf(Path.GetFileNameWithoutExtension(unit).Replace('-', '/'));
    }
}
