using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

public sealed partial class MachinesTests
{
    [Fact]
    [Trait("Form", "Native")]
    public async Task The_executable_alone_is_a_complete_installation()
    {
        const string Mk = "./mk-download", Builds = "/var/lib/minikube-mk";
        await _lab.StartAsync(package: null, machines: 1);
        await _lab.DoAsync($"run m1 'cat >{Mk} && chmod +x {Mk}' <{packages.Executable}");
        var version = await _lab.MustRunAsync("m1", $"! command -v dotnet && sudo {Mk} version --client && test ! -e {Builds}");
        var installed = $"{Builds}/{version.MustSay("Native Build: ").Output.Split("Native Build: ")[1].Trim()}";

        await _lab.MustRunAsync("m1", $"{Mk} up --simulated --nodes 1");
        await _lab.UntilAsync("m1", Nodes, "node-1 Ready\n");
        await _lab.MustRunAsync("m1", $"{Mk} down --wipe");

        // The units and the pods of the add-ons must not depend on the downloaded file.
        await _lab.MustRunAsync("m1", $"sudo {Mk} init {Patiently} && rm {Mk} && sync .");
        await _lab.DoAsync("unplug m1");
        await _lab.DoAsync("plug m1");
        await _lab.UntilAsync("m1", $"{installed}/mk apply -f {installed}/examples/web.yaml");
        await _lab.UntilAsync("m1", "kubectl create ingress web --class mk --rule '/*=web:80' || kubectl get ingress web");
        await TheIngressAnswersAsync(First);
        await _lab.UntilAsync("m1", $"{installed}/mk doctor --all", "✓ a name resolves on each node");
        (await _lab.MustRunAsync("m1", $"sudo {installed}/mk store backups create")).MustSay("saved and proven");
        await _lab.MustRunAsync("m1", $"test -s {installed}/docs/start/install.md");
    }
}
