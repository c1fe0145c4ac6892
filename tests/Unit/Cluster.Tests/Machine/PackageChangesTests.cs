using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;
using MiniKube.Machinery.Cluster.Machine;
using MiniKube.Machinery.Cluster.Packages;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests.Machine;

public sealed class PackageChangesTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("mk-packages-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void A_removed_program_is_named_also_where_apt_can_install_it()
    {
        var missing = DebianPackages.Missing(new ClusterSpec().Plan, "", file => Path.GetFileName(file) is not ("haproxy" or "kubectl"));
        var problem = Assert.Single(PackageChanges.Removed(missing, hasApt: true, []));
        Assert.Equal((true, "programs are missing: haproxy", "sudo mk up"), (problem.IsFatal, problem.Title, problem.Fix));
    }

    [Fact]
    public void A_link_to_a_removed_program_is_not_a_program()
    {
        File.CreateSymbolicLink($"{_folder}/iptables", $"{_folder}/iptables-nft");
        Assert.False(DebianPackages.Exists($"{_folder}/iptables"));
        File.WriteAllText($"{_folder}/iptables-nft", "");
        Assert.True(DebianPackages.Exists($"{_folder}/iptables"));
    }

    [Fact]
    public void Our_script_that_runs_a_CNI_plugin_is_not_the_plugin()
    {
        File.WriteAllText($"{_folder}/ptp", DebianPackages.WrapperHeader + "exec /usr/lib/cni/ptp\n");
        Assert.False(DebianPackages.Exists($"{_folder}/ptp"));
        File.WriteAllText($"{_folder}/ptp", "\u007fELF");
        Assert.True(DebianPackages.Exists($"{_folder}/ptp"));
    }

    [Theory]
    [InlineData("Y\n", 1)]
    [InlineData("N\n", 0)]
    [InlineData(null, 0)]
    public void The_parser_is_wanted_where_the_kernel_has_AppArmor(string? enabled, int count)
    {
        var kernel = new KernelChecks(file => file == "/sys/module/apparmor/parameters/enabled" ? enabled : null);
        var missing =
            DebianPackages.Missing(new ClusterSpec().Plan, "", file => Path.GetFileName(file) != "apparmor_parser", kernel.HasAppArmor);
        Assert.Equal(count, missing.Count(p => p is { Package: "apparmor", IsRequired: false }));
        Assert.Equal(count, PackageChanges.Removed(missing, hasApt: true, ["containerd-m1"])
            .Count(p => !p.IsFatal && p.Fix.Contains("mk stop containerd-m1", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("\u007fELF 1.6", false)]
    [InlineData("\u007fELF 1.7", true)]
    [InlineData("#!/bin/sh", false)]
    public void An_upgrade_shows_as_another_program_than_the_one_in_use(string installed, bool isReplaced)
    {
        File.WriteAllText($"{_folder}/used", "\u007fELF 1.6");
        File.WriteAllText($"{_folder}/installed", installed);
        Assert.Equal(isReplaced, PackageChanges.IsReplaced($"{_folder}/used", $"{_folder}/installed"));
    }

    [Fact]
    public void A_switched_alternative_of_iptables_is_reported()
    {
        foreach (var variant in (string[])["nft", "legacy"]) File.CreateSymbolicLink($"{_folder}/{variant}", $"xtables-{variant}-multi");
        MachineIptables.Pin($"{_folder}/bin", $"{_folder}/nft");
        Assert.Empty(MachineIptables.FindSwitch($"{_folder}/bin", $"{_folder}/nft"));

        MachineIptables.Pin($"{_folder}/bin", $"{_folder}/legacy");
        Assert.Equal("the machine has switched to iptables-legacy, and the cluster still uses iptables-nft",
            Assert.Single(MachineIptables.FindSwitch($"{_folder}/bin", $"{_folder}/legacy")).Title);
    }

    [Theory]
    [InlineData(null, "/etc/resolv.conf")]
    [InlineData("/run/systemd/resolve/resolv.conf", "/run/systemd/resolve/resolv.conf")]
    [InlineData("/etc/pods.conf", "/etc/pods.conf")]
    public void The_kubelet_gets_the_recorded_name_and_resolver_file(string? saved, string used)
    {
        var spec = new ClusterSpec().On(new MachineSpec { Name = "m1", Address = "192.0.2.1", ResolvConf = saved });
        var kubelet = spec.Plan.Processes(new ClusterPaths("/state")).Single(p => p.Kind == ProcessKind.Kubelet);
        Assert.Contains($"--resolv-conf={used}", kubelet.Arguments);
        Assert.Contains("--hostname-override=m1", kubelet.Arguments);
    }
}
