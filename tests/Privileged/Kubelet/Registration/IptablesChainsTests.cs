using System.Diagnostics;
using MiniKube.Machinery.Hosting;
using MiniKube.Node.Kubelet.Registration;

namespace MiniKube.Kubelet.Tests.Registration;

public sealed class IptablesChainsTests
{
    [Fact]
    public async Task The_chains_and_their_rules_are_created_once()
    {
        var script = typeof(NodeBuilder).Assembly.ReadText("iptables-chains.sh");
        string[] arguments = ["--net", "sh", "-ec", $"{script}\n{script}\niptables -S; iptables -t mangle -S"];
        using var shell = Process.Start(new ProcessStartInfo("unshare", arguments) { RedirectStandardOutput = true })!;
        var rules = (await shell.StandardOutput.ReadToEndAsync()).Split('\n');
        await shell.WaitForExitAsync();

        Assert.Equal(0, shell.ExitCode);
        Assert.Contains("-N KUBE-IPTABLES-HINT", rules);
        Assert.Single(rules, "-A INPUT -j KUBE-FIREWALL");
        Assert.Single(rules, rule => rule.StartsWith("-A KUBE-FIREWALL ! -s 127.0.0.0/8 -d 127.0.0.0/8", StringComparison.Ordinal));
    }
}
