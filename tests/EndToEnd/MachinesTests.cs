using MiniKube.EndToEnd.Tests.Machine;

namespace MiniKube.EndToEnd.Tests;

/// <summary>Clusters on the machines of <c>Machines/lab</c>, which have the package. In that of four, m1, m2 and m3 form the control plane,
/// and m4 is a worker. A router separates m1 and m2 from the others.</summary>
[Collection(WithPackages.Name)]
[Trait("Part", "long")]
public sealed partial class MachinesTests(PackageFixture packages) : IAsyncLifetime
{
    private const string Patiently = "--timeout 10m";
    private const string Pool = "192.168.1.240-192.168.1.241";
    private const string ApiAddress = "192.168.1.250";
    private const string Examples = "/usr/share/doc/minikube-mk/examples";
    private const string Nodes = "kubectl get nodes --no-headers | awk '{ print $1, $2 }' | paste -sd,";

    private readonly Lab _lab = new();

    /// <summary>The URL of the Ingress.</summary>
    private string _shop = "";

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _lab.StopAsync();

    [Fact]
    public async Task Four_machines_form_a_cluster_that_survives_the_loss_of_its_first_and_recovers_from_that_of_two()
    {
        await _lab.StartAsync(packages.Deb, machines: 4);
        var untouched = await MachineStateAsync("m3");
        var (worker, controlPlane) = await InitAsync();
        // The worker is first, so it has to learn of the API servers that it will depend on.
        await JoinAsync("m4", worker);
        await StrangersAreRefusedAsync(worker);
        await JoinAsync("m2", controlPlane);
        await JoinAsync("m3", controlPlane);
        await AllMachinesAreSeenAsync();
        await TheShopRunsAcrossThemAsync();

        var load = new LabLoad(_lab, ["m1", "m2", "m3"]);
        await load.StartAsync(_shop);
        await load.MustGoOnAsync("m1", "m2", "m3");
        await TheHolderOfTheApiAddressLosesPowerAsync();
        var withoutTheFirst = TheLoadAndTheOthersGoOnAsync(load);
        await Task.WhenAll(withoutTheFirst, CopyDiskAsync("m1", "m5"));
        var acknowledged = await withoutTheFirst;

        await TheFirstReturnsAsync();
        await NothingIsLostAsync("m1", acknowledged);
        await OnlyTheOrdersStayAsync();
        await ACloneOfTheFirstClearsOnlyItselfAsync();
        await TwoOfThreeAreLostAndReturnAsync();
        await NothingIsLostAsync("m1", acknowledged);
        await AMemberLosesItsDataAsync();
        await OneMachineLeavesAsync();
        Assert.Equal(untouched, await MachineStateAsync("m3"));
        await _lab.MustRunAsync("m2", $"sudo mk leave {Patiently}");
        await _lab.UntilOutsideAsync(Nodes, "m1 Ready,m4 Ready\n");
        await ClonesOfTheWorkerClearOnlyThemselvesAsync();
        await TheWorkerWithdrawsFromAnotherAddressAsync(await OnlyUnusedProgramsAreRemovedAsync());
    }

    /// <returns>The two commands that it prints.</returns>
    private async Task<(string Worker, string ControlPlane)> InitAsync()
    {
        var init = await _lab.MustRunAsync("m1", $"sudo mk init --load-balancer-pool {Pool} --api-address {ApiAddress} {Patiently}");
        var joins = CommandsIn(init).Where(line => line.StartsWith("sudo mk join ", StringComparison.Ordinal))
            .ToLookup(line => line.Contains("--control-plane", StringComparison.Ordinal));
        await FetchKubeconfigAsync("m1");
        return (Assert.Single(joins[false]), Assert.Single(joins[true]));
    }

    private async Task JoinAsync(string machine, string command) => (await _lab.RunAsync(machine, $"{command} {Patiently}")).MustSucceed();

    /// <summary>Gives the user outside the kubeconfig of a machine.</summary>
    private async Task FetchKubeconfigAsync(string machine) =>
        await File.WriteAllTextAsync($"{_lab.Home}/config", (await _lab.RunAsync(machine, "sudo mk kubeconfig")).MustSucceed().Output);

    private async Task AllMachinesAreSeenAsync()
    {
        await FetchKubeconfigAsync("m3");
        await _lab.UntilOutsideAsync(Nodes, "m1 Ready,m2 Ready,m3 Ready,m4 Ready\n");
        await _lab.UntilAsync("m2", "mk status", "4 of 4 machines are healthy", "store-m1", "store-m3", "kubelet-m4");
        Assert.Equal("", (await _lab.RunAsync("m4", "sudo find /var/lib/mk -maxdepth 3 -name '*ca.key' -o -name admin.conf")).Output);
    }

    /// <summary>The example in deploy/examples/shop, as its README describes it.</summary>
    private async Task TheShopRunsAcrossThemAsync()
    {
        // The three members of the database avoid each other, so one of them is on the machine that will fail.
        await _lab.UntilOutsideAsync("kubectl cordon m2");
        await _lab.UntilAsync("m1", $"kubectl apply -f {Examples}/shop -f {Examples}/shop/ingress");
        await _lab.UntilOutsideAsync("[ $(kubectl -n shop get pods | grep -c ' 1/1 .*Running') -ge 21 ] || ! kubectl -n shop get pods");
        await _lab.UntilOutsideAsync("kubectl -n shop get pods -o jsonpath='{..nodeName}'", "m1", "m3", "m4");
        await _lab.UntilOutsideAsync("kubectl uncordon m2");
        var ingress = await _lab.UntilOutsideAsync("kubectl -n shop get ingress shop -o jsonpath='{..ingress[0].ip}'", "192.168.1.24");
        _shop = $"http://{ingress.Output}/";
        await _lab.UntilOutsideAsync($"curl -sS -m 20 {_shop}", "cake=5");
        const string Balancer = "$(kubectl -n shop get service frontend -o jsonpath='{..ingress[0].ip}')";
        await _lab.UntilOutsideAsync($"curl -sS -m 20 {Balancer}/?buy=tea", "accepted order-tea-paid-3");
        await _lab.UntilOutsideAsync($"curl -sS -m 20 '{_shop}?orders'", "order-tea");
        await _lab.UntilOutsideAsync(
            "kubectl -n shop exec deploy/frontend -- sh -c '. /shop/library; ask database-0.database || echo closed'", "closed");
    }

    private async Task TheHolderOfTheApiAddressLosesPowerAsync()
    {
        const string Holds = $"ip -brief address | grep -F {ApiAddress}/";
        await _lab.UntilOutsideAsync("kubectl config view --minify", $"server: https://{ApiAddress}:6443");
        await _lab.MustRunAsync("m1", SyncVolumes);
        // On a busy machine, the address may have moved already.
        await _lab.MustRunAsync("m2", $"! {Holds} || sudo systemctl stop mk-proxy");
        await _lab.UntilAsync("m1", Holds);
        await _lab.MustRunAsync("m2", "sudo systemctl start mk-proxy");
        await _lab.DoAsync("unplug m1");
        await _lab.UntilOutsideAsync("kubectl --request-timeout 10s annotate --overwrite namespace default holder=m2");
    }

    private async Task NothingIsLostAsync(string machine, IReadOnlyList<string> acknowledged)
    {
        (await _lab.OutsideAsync($"kubectl config use-context mk-{machine}")).MustSucceed();
        var stored = await _lab.UntilOutsideAsync("kubectl get configmaps -o jsonpath='{.items[*].metadata.name}'");
        Assert.Empty(acknowledged.Except(stored.Output.Split(' '), StringComparer.Ordinal));
    }

    /// <returns>The writes that were acknowledged.</returns>
    private async Task<IReadOnlyList<string>> TheLoadAndTheOthersGoOnAsync(LabLoad load)
    {
        await load.MustGoOnAsync("m2", "m3");
        var acknowledged = await load.StopAsync();
        await NothingIsLostAsync("m2", acknowledged);
        await TheOthersGoOnAsync();
        return acknowledged;
    }

    /// <summary>A new pod on the worker needs a controller manager, a scheduler, and the worker's own balancer.</summary>
    private async Task TheOthersGoOnAsync()
    {
        (await _lab.RunAsync("m2", "sudo mk leave")).MustFail().MustSay("quorum");
        await _lab.UntilOutsideAsync(Nodes, "m1 NotReady,m2 Ready,m3 Ready,m4 Ready\n");
        await _lab.UntilOutsideAsync("""
            kubectl apply -f - <<END
            {"apiVersion": "batch/v1", "kind": "Job", "metadata": {"name": "after"}, "spec": {"template": {"spec": {
              "restartPolicy": "Never", "nodeSelector": {"kubernetes.io/hostname": "m4"},
              "containers": [{"name": "main", "image": "busybox:1.35", "command": ["true"]}]}}}}
            END
            """);
        await _lab.UntilOutsideAsync("kubectl wait --for=condition=Complete job/after --timeout=60s");
        await _lab.UntilOutsideAsync($"curl -sS -m 20 '{_shop}?buy=cake'; curl -sS -m 20 '{_shop}?orders'", "\norder-cake", "\norder-tea");
        await _lab.UntilAsync("m3", "! mk status", "does not respond", "3 of 4 machines are healthy");
    }

    private async Task TheFirstReturnsAsync()
    {
        await _lab.DoAsync("plug m1");
        await _lab.UntilOutsideAsync(Nodes, "m1 Ready,m2 Ready,m3 Ready,m4 Ready\n");
        var port = await _lab.UntilOutsideAsync("kubectl -n shop get service frontend -o jsonpath='{..nodePort}'");
        await _lab.UntilOutsideAsync($"curl -sS -m 20 '{First}:{port.Output}/?orders'", "order-cake", "order-tea");
        await _lab.UntilAsync("m1", "mk doctor --all", "✓ the pod network carries small and large packets between all machines");
    }

    /// <summary>The later steps only read orders. The other 14 pods would poll, be probed, and move with every lost machine.</summary>
    private Task<ToolResult> OnlyTheOrdersStayAsync() => _lab.UntilOutsideAsync(
        "kubectl -n shop delete hpa,deployment,service catalog cache prices checkout payments queue worker --ignore-not-found");

    private async Task OneMachineLeavesAsync()
    {
        (await _lab.RunAsync("m3", $"sudo mk leave {Patiently}")).MustSucceed();
        await _lab.UntilOutsideAsync(Nodes, "m1 Ready,m2 Ready,m4 Ready\n");
        await _lab.UntilAsync("m1", "mk status", "3 of 3 machines are healthy");
        await _lab.UntilOutsideAsync($"curl -sS -m 20 '{_shop}?orders'", "order-cake");
    }

    /// <summary>The worker goes on without its package, and the program that the removal names still works.</summary>
    /// <returns>The command that it names for a reset.</returns>
    private async Task<string> OnlyUnusedProgramsAreRemovedAsync()
    {
        const string Remove = "sudo dpkg --remove minikube-mk";
        (await _lab.RunAsync("m3", $"{Remove} && test ! -e /usr/lib/minikube-mk")).MustSucceed();
        var advice = (await _lab.RunAsync("m4", Remove)).MustSucceed().MustSay("still has a cluster").Output.Split('\n');
        var leave = advice.Single(line => line.Contains("mk leave", StringComparison.Ordinal));
        await _lab.UntilAsync("m4", leave.Replace("mk leave", "mk status", StringComparison.Ordinal), "kubelet-m4");
        return advice.Single(line => line.Contains("mk reset", StringComparison.Ordinal));
    }
}
