using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

public sealed partial class MachinesTests
{
    /// <summary>All that a join changes on a machine, except for the data that it keeps and the empty tables of iptables.</summary>
    private const string MachineState = """
        sudo nft -s list ruleset 2>/dev/null | grep -vE '^\s*(table ip6? (filter|nat|raw|mangle) .|chain [A-Z]+ .|type .* accept;|.?)$'
        ip -brief -4 address | sed -E 's/@if[0-9]+ +/ /'
        ip route; ip netns; ls /etc/systemd/system | grep ^mk-
        sudo find /var/lib/mk -mindepth 1 2>/dev/null | grep -vE '^/var/lib/mk/(volumes|backups|pki$|pki/recovery.key$)'
        ps -eo args= | grep -E 'mk|haproxy|containerd' | grep -v grep; true
        """;

    /// <summary>All that it changes in the cluster, except for the store's members. The worker may still be asking for a certificate.
    /// </summary>
    private const string ClusterState = """
        kubectl get nodes -o name && kubectl -n kube-system get configmap mk-cluster -o jsonpath={.data} &&
            kubectl get csr -o jsonpath='{.items[?(@.spec.username!="system:node:m4")].metadata.name}'
        """;

    private const string ClusterInfo = "api/v1/namespaces/kube-public/configmaps/cluster-info";

    private static readonly string First = Lab.AddressOf("m1");

    /// <summary>m3 tries to join a cluster of m1 and the worker m4.</summary>
    private async Task StrangersAreRefusedAsync(string join)
    {
        var token = join.Split(' ').Single(word => word.StartsWith("mk1:", StringComparison.Ordinal));
        var (pin, bearer) = (token.Split(':')[1], token.Split(':')[2]);
        var id = bearer.Split('.')[0];
        var expired = (await _lab.RunAsync("m1", "sudo mk token create --ttl 1s")).MustSucceed().Output.Trim();
        await _lab.UntilOutsideAsync($"kubectl get --raw /{ClusterInfo}", $"jws-kubeconfig-{id}");
        var (machine, cluster) = (await MachineStateAsync("m3"), (await _lab.UntilOutsideAsync(ClusterState)).Output);

        await RefusedAsync($"{First} --token mk1:{pin}:{id}.0123456789abcdef", "the token is wrong");
        await RefusedAsync($"{First} --token {token} --control-plane", "a worker's token");
        await RefusedAsync($"{First} --token {token}:{new string('0', 32)} --control-plane", "a worker's token");
        await RefusedAsync($"{First} --token mk1:{new string('0', 64)}:{bearer}", "another certificate authority");
        await RefusedAsync($"{await StartImpostorAsync()} --token {token}", "another certificate authority");
        await RefusedAsync($"{First} --token {token} --name m4", "already has a node with the name m4");
        await _lab.UntilOutsideAsync(RequestSecrets(expired.Split(':')[2]), "Unauthorized");
        await RefusedAsync($"{First} --token {expired}", "has expired");
        await _lab.UntilOutsideAsync(RequestSecrets(bearer), "Forbidden", $"system:bootstrap:{id}");

        Assert.Equal(machine, await MachineStateAsync("m3"));
        Assert.Equal(cluster, (await _lab.UntilOutsideAsync(ClusterState)).Output);
    }

    private static string RequestSecrets(string bearer) =>
        $"curl -sSk -m 20 -H 'Authorization: Bearer {bearer}' https://{First}:6443/api/v1/namespaces/kube-system/secrets";

    /// <summary>The join must fail each time. On a busy machine, the reason can also be a request that has timed out.</summary>
    private Task RefusedAsync(string arguments, string reason) => Shell.UntilAsync($"mk join says \"{reason}\"", async () =>
    {
        var error = (await _lab.RunAsync("m3", $"sudo mk join {arguments}")).MustFail().Error;
        return (error.Contains(reason, StringComparison.Ordinal), error);
    });

    /// <summary>A server that shows the cluster's true <c>cluster-info</c>, but has a certificate of its own.</summary>
    /// <returns>Its address.</returns>
    private async Task<string> StartImpostorAsync()
    {
        await _lab.UntilOutsideAsync($"mkdir -p $(dirname {ClusterInfo}) && kubectl get --raw /{ClusterInfo} >{ClusterInfo}");
        (await _lab.OutsideAsync(
            "openssl s_server -WWW -accept 6443 -cert ../outside/registry.crt -key ../outside/registry.key </dev/null >/dev/null 2>&1 &"))
            .MustSucceed();
        return Lab.OutsideAddress;
    }

    private async Task<string> MachineStateAsync(string machine) => (await _lab.RunAsync(machine, MachineState)).MustSucceed().Output;
}
