using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

public sealed partial class MachinesTests
{
    /// <summary>m5 has the disk that was copied while m1 was off.</summary>
    private async Task ACloneOfTheFirstClearsOnlyItselfAsync()
    {
        await BootCloneAsync("m5");
        await DoctorSeesACopyAsync("m5", "m1");
        foreach (var command in (string[])["up", $"init --address {Lab.AddressOf("m5")}", "leave m2", "store members remove store-m1"])
            (await _lab.RunAsync("m5", $"sudo mk {command}")).MustFail().MustSay("copy of m1");
        (await _lab.MustRunAsync("m5", "sudo mk reset")).MustSay("m1 stays a member");
        await _lab.DoAsync("unplug m5");
        await _lab.UntilAsync("m2", "sudo mk store members", "store-m1", "store-m2", "store-m3");
        await IsStillAMemberAsync("m1");
    }

    private async Task ClonesOfTheWorkerClearOnlyThemselvesAsync()
    {
        await _lab.DoAsync("unplug m4");
        await CopyDiskAsync("m4", "m7");
        await BootCloneAsync("m7");
        (await _lab.RunAsync("m7", "sudo mk leave")).MustFail().MustSay("may be a copy of m4");
        (await _lab.MustRunAsync("m7", "sudo mk reset")).MustSay("m4 stays a member").MustSay("sudo mk leave m4");
        await _lab.DoAsync("unplug m7");

        await _lab.DoAsync("plug m4");
        await _lab.DoAsync("restore m7 clone");
        await BootCloneAsync("m7");
        await DoctorSeesACopyAsync("m7", "m4");
        (await _lab.MustRunAsync("m7", "sudo mk reset")).MustSay("m4 stays a member");
        await _lab.DoAsync("unplug m7");
        await IsStillAMemberAsync("m4");
    }

    /// <summary>Unlike a clone, it has the member's hardware.</summary>
    private async Task TheWorkerWithdrawsFromAnotherAddressAsync(string reset)
    {
        await _lab.MustRunAsync("m4", $"""
            sudo sh -ec 'ip address delete {Lab.AddressOf("m4")}/24 dev eth0; ip address add 192.168.2.77/24 dev eth0
              ip route replace default via 192.168.2.1'
            """);
        await _lab.MustRunAsync("m4", reset);
        await _lab.UntilOutsideAsync(Nodes, "m1 Ready\n");
    }

    /// <summary>The lab also keeps the disk under the name "clone".</summary>
    private async Task CopyDiskAsync(string original, string clone)
    {
        await _lab.DoAsync($"save {original} clone");
        await _lab.DoAsync($"restore {clone} clone");
    }

    private async Task BootCloneAsync(string machine)
    {
        await _lab.DoAsync($"plug {machine}");
        await _lab.UntilAsync(machine, "sudo journalctl --unit mk-prepare", "so it does not start as");
        await _lab.MustRunAsync(machine, "! pgrep -x 'haproxy|containerd'");
    }

    private async Task DoctorSeesACopyAsync(string clone, string original)
    {
        var doctor = await _lab.UntilAsync(clone, "! sudo mk doctor", $"this machine is a copy of {original}");
        Assert.DoesNotContain("mk leave", doctor.Output, StringComparison.Ordinal);
    }

    private async Task IsStillAMemberAsync(string machine)
    {
        await _lab.UntilOutsideAsync(Nodes, $"{machine} Ready");
        var maps = await _lab.UntilOutsideAsync("kubectl -n kube-system get configmaps -o name");
        Assert.DoesNotContain($"locked-out-{machine}", maps.Output, StringComparison.Ordinal);
    }
}
