using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

public sealed partial class MachinesTests
{
    private const string Resolve = "kubectl exec diary-0 -- nslookup -type=a kubernetes.default.svc.cluster.local";

    [Fact]
    public async Task One_machine_keeps_its_data_through_power_cuts_a_new_address_and_a_reset()
    {
        await _lab.StartAsync(packages.Deb, machines: 1);
        await InitEndsWithAPowerCutAsync();
        await NothingIsIssuedWhileTheClockIsBehindAsync();

        await _lab.DoAsync("plug --no-default-route m1");
        await _lab.UntilAsync("m1", $"kubectl apply -f {Examples}/web.yaml");
        await _lab.UntilAsync("m1", "kubectl create ingress web --class mk --rule '/*=web:80' || kubectl get ingress web");
        var diaries = await StartDiariesAsync("m1");
        await _lab.UntilAsync("m1", "curl -sS -m 5 $(kubectl get service web -o jsonpath={.spec.clusterIP})", "Hello");
        await _lab.MustRunAsync("m1", NodeFolderCheck.Script);
        await LoadBalancersGetTheFreePortsOfTheNodeAsync();
        await TheIngressOutlivesTheFirewallAsync();
        await EmptyFilesAreWrittenAgainAsync(diaries);
        await TheMachineMovesAsync(diaries);
        await ANeighborReachesPodsThroughFirewalldAsync();
        await OnlyAWipeDeletesDataAsync(diaries);
    }

    /// <summary>The state folder is a mount point, the console's port is taken, and there is no default route.</summary>
    private async Task InitEndsWithAPowerCutAsync()
    {
        await _lab.MustRunAsync("m1", """
            sudo sh -ec 'mkdir -p /srv/disk/lost+found /var/lib/mk; echo /srv/disk /var/lib/mk none bind >>/etc/fstab; sync /etc/fstab
              systemctl daemon-reload; mount /var/lib/mk; ip route delete default; busybox httpd -p 8080 -h /mnt'
            """);
        var init = await _lab.MustRunAsync("m1", $"sudo mk init --address {First} {Patiently}");
        await _lab.DoAsync("unplug m1");
        init.MustSay("port 8080 is in use").MustSay("mk init --console-port");
        await _lab.OnDiskAsync("m1", "grep -q client-key-data /home/user/.kube/config");
    }

    private async Task NothingIsIssuedWhileTheClockIsBehindAsync()
    {
        const string Certificates = "cd /srv/disk; cksum pki/*.crt pki/etcd/*.crt conf/*.conf";
        const string Behind = "sudo env $(cat /etc/default/mk)";
        var before = await _lab.OnDiskAsync("m1", $"""
            printf '%s\n' LD_PRELOAD=$(echo /usr/lib/*/faketime/libfaketimeMT.so.1) FAKETIME=-730d FAKETIME_DONT_FAKE_MONOTONIC=1 \
              FAKETIME_FORCE_MONOTONIC_FIX=0 >>/etc/default/mk
            {Certificates}
            """);
        await _lab.DoAsync("plug m1");
        await _lab.UntilAsync("m1", "systemctl is-active mk-agent");
        await _lab.UntilAsync("m1", $"! {Behind} mk doctor", "the clock of this machine is before the start of the cluster's authority");
        (await _lab.RunAsync("m1", $"{Behind} mk up")).MustFail().MustSay("clock");
        await _lab.DoAsync("off m1");
        Assert.Equal(before, await _lab.OnDiskAsync("m1", $"sed -i /faketime/Id /etc/default/mk; {Certificates}"));
    }

    private async Task LoadBalancersGetTheFreePortsOfTheNodeAsync()
    {
        const string Expose = "kubectl expose deployment web --type LoadBalancer --target-port http";
        await _lab.MustRunAsync("m1", "sudo busybox httpd -p 8092 -h /mnt");
        await _lab.MustRunAsync("m1", $"{Expose} --name free --port 8091 && {Expose} --name taken --port 8092");
        await _lab.UntilOnRouterAsync($"curl -sS -m 5 {First}:8091", "Hello");
        await _lab.UntilAsync("m1", "kubectl describe service taken", "port 8092/TCP of node m1 is used by a program");
        await _lab.MustRunAsync("m1", "kubectl delete service free taken");
    }

    /// <summary>Debian's configuration of nftables begins by deleting all rules.</summary>
    private async Task TheIngressOutlivesTheFirewallAsync()
    {
        await _lab.MustRunAsync("m1", "sudo busybox httpd -p 80 -h /mnt");
        await TheIngressAnswersAsync(First);
        await _lab.UntilAsync("m1", "mk doctor", "hides a program that listens on port 80 of m1");
        await _lab.MustRunAsync("m1", "sudo systemctl restart nftables");
        await _lab.MustRunAsync("m1", "sudo sysctl net.ipv4.conf.all.route_localnet=0");
        await _lab.UntilAsync("m1", "cd /proc/sys/net/ipv4; grep -x 1 conf/all/route_localnet");
        await TheIngressAnswersAsync(First);
    }

    /// <summary>Which files a power cut leaves empty is a matter of chance, so this empties all kinds that can be made again.</summary>
    private async Task EmptyFilesAreWrittenAgainAsync(string[] diaries)
    {
        (await _lab.OutsideAsync($"{LocalClusterFixture.Root}/tests/EndToEnd/Stock/outside ../outside 1")).MustSucceed();
        await _lab.DoAsync($"run m1 'sudo mk image load -' <{_lab.Home}/../outside/image.tar");
        await _lab.DoAsync("unplug m1");
        var emptied = await _lab.OnDiskAsync("m1", """
            cd /srv/disk
            payload=$(find nodes -path '*/snapshots/*' -name payload)
            [ "$(md5sum <$payload | cut -c1-32)" = "$(cut -c1-32 $payload.md5)" ]
            truncate --size 0 $payload $(ls /var/lib/cni/results/* nodes/node-1/cni-addresses/podnet/10.*)
            truncate --size 0 nodes/node-1/containerd/io.containerd.grpc.v1.introspection/uuid
            find conf/haproxy.cfg nodes/node-1/{containerd.toml,cni.template,bin} runtimes pki/{keys.sealed,apiserver.crt} images/*.tar \
              -type f -printf '/var/lib/mk/%p ' -exec truncate --size 0 {} +
            """);
        await _lab.DoAsync("plug m1");

        await EverythingWorksAsync(First, diaries);
        await _lab.MustRunAsync("m1", "sudo ctr --address /var/lib/mk/nodes/node-1/containerd.sock version");
        await _lab.UntilAsync("m1", "sudo readlink /proc/$(pgrep --oldest --exact haproxy)/exe", "/var/lib/mk/runtimes/haproxy");
        await _lab.UntilAsync("m1", "kubectl run loaded --image=loaded:1 --image-pull-policy=Never || kubectl get pod loaded");
        await _lab.UntilAsync("m1", "kubectl exec loaded -- /bin/busybox md5sum -c /payload.md5", "OK");
        await _lab.UntilAsync("m1", "kubectl delete pod loaded --now --ignore-not-found");
        await _lab.MustRunAsync("m1", "sudo mk image ls | grep loaded && sudo mk image rm loaded:1 && ! sudo mk image ls | grep loaded");
        await _lab.UntilAsync("m1",
            $"! sudo find {emptied} /var/lib/mk/nodes/node-1/cni-addresses -type f -empty ! -name lock ! -name 'last_*' 2>&1 | grep .");
    }

    private async Task TheMachineMovesAsync(string[] diaries)
    {
        const string Address = "192.168.1.77";
        await _lab.MustRunAsync("m1", "sudo mk store backups create");
        await _lab.DoAsync("unplug m1");
        await _lab.DoAsync($"plug --address {Address} m1");
        await _lab.UntilAsync("m1", "! mk doctor", $"this machine no longer has the address {First}", "mk init --address");
        await _lab.MustRunAsync("m1", $"sudo mk init --address {Address} {Patiently}");
        await EverythingWorksAsync(Address, diaries);
        await FetchKubeconfigAsync("m1");
        await _lab.UntilOutsideAsync("kubectl get nodes -o wide", Address);
        await _lab.UntilAsync("m1", "mk doctor --all", "✓ a name resolves on each node", "✓ published addresses answer");

        // The machine may be a clone, so the backups from the old address are those of another cluster.
        await _lab.UntilAsync("m1", "sudo mk doctor", "also has backups of cluster", $"({First})");
    }

    /// <summary>No port is opened. The router stands in for another machine of the subnet.</summary>
    private async Task ANeighborReachesPodsThroughFirewalldAsync()
    {
        await _lab.MustRunAsync("m1", "sudo dpkg --install /srv/firewalld.deb && sudo systemctl start firewalld");
        await _lab.UntilAsync("m1", "sudo firewall-cmd --state");
        var pod = await _lab.UntilAsync("m1",
            "kubectl get pods -l app=web -o jsonpath='{.items[0].status.podIP} {.items[0].status.hostIP}'");
        var (address, machine) = (pod.Output.Split(' ')[0], pod.Output.Split(' ')[1]);
        await _lab.UntilOnRouterAsync($"ip route replace {address} via {machine} && curl -sS -m 5 {address}:8080", "Hello");
        await _lab.MustRunAsync("m1", "sudo systemctl stop firewalld && sudo dpkg --remove firewalld");
    }

    private async Task OnlyAWipeDeletesDataAsync(string[] diaries)
    {
        await _lab.MustRunAsync("m1", """
            sudo mk store backups create && sudo sh -c 'cd /var/lib/mk; md5sum volumes/*/*/diary backups/on-demand* pki/recovery.key' >sums
            """);
        var reset = await _lab.MustRunAsync("m1", "sudo mk reset");
        await _lab.MustRunAsync("m1", "sudo env --chdir /var/lib/mk md5sum --check <sums && ! pgrep '^mk-'");
        await _lab.MustRunAsync("m1", "! findmnt /var/lib/kubelet && ! test -e /var/log/pods");
        await _lab.MustRunAsync("m1", $"{Assert.Single(CommandsIn(reset))} {Patiently}");
        await _lab.UntilAsync("m1", ReadDiaries, diaries);

        (await _lab.MustRunAsync("m1", "sudo mk down --wipe")).MustSay("persistent volume").MustSay("backup").MustSay("recovery key");
        Assert.Equal("", (await _lab.MustRunAsync("m1", "sudo ls -A --ignore=lost+found /srv/disk")).Output);
    }

    private async Task EverythingWorksAsync(string address, string[] diaries)
    {
        await TheIngressAnswersAsync(address);
        await _lab.UntilAsync("m1", ReadDiaries, diaries);
        await _lab.UntilAsync("m1", Resolve, "10.96.0.1\n");
    }

    private Task<ToolResult> TheIngressAnswersAsync(string address) => _lab.UntilOnRouterAsync($"curl -sS -m 5 {address}", "Hello");
}
