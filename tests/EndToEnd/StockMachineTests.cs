using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>The package on a Debian as people install it: <c>Stock/machine</c>. It has the ordinary busybox, ufw, a resolver on its
/// loopback device, and Podman's network where ours would be. <c>MK_STOCK_SUITE=trixie</c> chooses Debian 13.</summary>
[Collection(WithPackages.Name)]
[Trait("Part", "long")]
public sealed class StockMachineTests(PackageFixture packages) : IAsyncLifetime
{
    private const string Up = "sudo mk up --nodes 1 --stores 1 --apiservers 1 --schedulers 1 --controller-managers 1";

    /// <summary>All that a cluster changes, except for the packages.</summary>
    private const string State = """
        sudo nft -s list ruleset 2>/dev/null; sudo sysctl -a -r '^net\.ipv[46]\.(ip_forward|conf)'
        ip -brief -4 address; ip route; ip netns; ls -d ~/.kube/config /run/mk* /var/lib/mk /sys/fs/cgroup/mk /sys/fs/cgroup/*/mk 2>/dev/null
        find /etc/systemd/system /etc/rc?.d -path '*.wants/*' -o -name 'S[0-9]*' | sort
        ps -eo args= | grep -E 'mk|haproxy|containerd|dnsmasq' | grep -vE 'grep|-init$'; dpkg-query --show busybox
        """;

    private static readonly string Folder = $"{LocalClusterFixture.Root}/tests/EndToEnd/Stock";

    public async ValueTask InitializeAsync() => (await Shell.RunAsync($"""
        set -e
        {Folder}/machine start "$({Folder}/rootfs $MK_STOCK_SUITE)"
        {Folder}/machine run 'cat >/tmp/mk.deb && sudo apt-get update -qq && sudo apt-get install -y -qq /tmp/mk.deb nftables' \
            <{packages.Deb}
        """, timeout: Shell.BuildTimeout)).MustSucceed();

    public async ValueTask DisposeAsync() => (await Shell.RunAsync($"{Folder}/machine stop")).MustSucceed();

    [Fact]
    public async Task A_user_runs_an_image_from_outside_and_gets_the_machine_back_as_it_was()
    {
        var before = (await RunAsync(State)).Output;
        await ProblemsAreNamedAtOnceAsync();

        var up = (await RunAsync($"umask 077; {Up} --timeout 10m --registry-mirror https://registry.example.test")).MustSucceed();
        up.MustSay("installing containerd").MustSay("https://10.189.0.1:6443").MustSay("kubectl apply -f /usr/");
        Assert.Contains("version skew", Assert.Single(up.Error.Split('\n'), line => line.StartsWith('!')), StringComparison.Ordinal);
        await NoSudoIsNeededAsync();
        await ImagesComeFromOutsideAsync();
        await PodsGetOutAndNothingGetsInAsync();

        (await RunAsync("sudo mk down --wipe")).MustSucceed();
        Assert.Equal(before, (await RunAsync(State)).Output);
    }

    private static async Task ProblemsAreNamedAtOnceAsync()
    {
        (await RunAsync("mk up")).MustFail().MustSay("sudo mk up");
        (await RunAsync("mk doctor")).MustSay("✓ this machine can run the cluster");
        (await RunAsync($"{Up} --node-cidr 10.89.0.0/24")).MustFail().MustSay("overlaps 10.89.0.0/24 of the device podman1");
        var taken = await RunAsync(
            $"busybox httpd -f -p 127.0.0.1:2379 & until ss -ltn | grep -q :2379; do sleep 0.1; done; mk doctor; {Up}; kill $!");
        Assert.All((string[])[taken.Output, taken.Error], text => Assert.Contains("✗ port 2379 is in use", text, StringComparison.Ordinal));
    }

    private static async Task NoSudoIsNeededAsync()
    {
        (await RunAsync("kubectl get nodes")).MustSucceed().MustSay(" Ready ");
        await UntilAsync("mk status", "leader");
        (await RunAsync("mk logs resolver && mk certs check-expiration")).MustSucceed().MustSay("127.0.0.53");
        await UntilAsync("sudo ls /var/lib/mk/backups", ".db.json");
        (await RunAsync("mk trace deployment/mk-dns -n kube-system")).MustSucceed().MustSay("store-1: commit");
        (await RunAsync("mk __complete kill st")).MustSay("store-1");
        await UntilAsync("mk doctor --all", "✓ this machine can run the cluster");
        (await RunAsync("mk kill store-1")).MustFail().MustSay("sudo mk kill store-1");
        (await RunAsync("sudo mk certs renew && sudo mk stop console && sudo mk start console")).MustSucceed();
        await UntilAsync("mk get nodes && kubectl get nodes && mk console", "#token=");
    }

    /// <summary>The image runs without root, on port 80.</summary>
    private static async Task ImagesComeFromOutsideAsync()
    {
        (await RunAsync("""
            set -e
            kubectl create deployment site --image=registry.example.test/library/nginx
            kubectl expose deployment site --port=80 --type=LoadBalancer
            kubectl run nginx --image=nginx
            """)).MustSucceed();
        await UntilAsync("curl -sS -m 5 $(kubectl get service site -o jsonpath='{..ingress[0].ip}') || kubectl describe pods",
            "Welcome from the registry");
        await UntilAsync("curl -sS -m 5 $(kubectl get pod nginx -o jsonpath='{.status.podIP}') || kubectl describe pod nginx",
            "Welcome from the registry");
    }

    private static async Task PodsGetOutAndNothingGetsInAsync()
    {
        (await RunAsync("kubectl run client --image=busybox:1.35 -- sleep 1000")).MustSucceed();
        await UntilAsync("kubectl exec client -- timeout 10 wget -qO- http://www.example.test/", "Hello from outside");

        var pod = (await RunAsync("kubectl get pod nginx -o jsonpath='{.status.podIP}'")).MustSucceed().Output;
        var outside = await Shell.RunAsync($"""
            {Folder}/machine outside 'ip route add 10.0.0.0/8 via 198.51.100.2
              for target in {pod} 10.189.0.64 10.189.0.11:10248 10.189.0.1:6443; do (curl -s --noproxy "*" -m 3 $target || echo $?) & done; wait'
            """);
        const string TimedOut = "28\n";
        Assert.Equal(string.Concat(Enumerable.Repeat(TimedOut, 4)), outside.Output);
    }

    private static Task UntilAsync(string command, string text) => Shell.UntilAsync($"\"{text}\" from `{command}`", async () =>
    {
        var result = await RunAsync(command);
        return (result.ExitCode == 0 && result.Output.Contains(text, StringComparison.Ordinal), result.Output + result.Error);
    });

    private static Task<ToolResult> RunAsync(string command) =>
        Shell.RunAsync($"{Folder}/machine run \"$COMMAND\"", new Dictionary<string, string> { ["COMMAND"] = command }, Shell.BuildTimeout);
}
