using System.CommandLine;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Layout;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk up</c>.</summary>
public static class UpCommand
{
    public static Command Build(TimeProvider time)
    {
        var nodes = Count("--nodes", "number of worker nodes", 3);
        var stores = Count("--stores", "number of store members: 1, 3 or 5", 3);
        var apiServers = Count("--apiservers", "number of API servers behind the load balancer", 2);
        var schedulers = Count("--schedulers", "number of schedulers, of which one leads", 2);
        var managers = Count("--controller-managers", "number of controller managers, of which one leads", 2);
        var cloudManagers = Count("--cloud-controller-managers", "number of cloud controller managers; 0 for no load balancers", 1);
        var console = new Option<int?>("--console-port")
        {
            Description = "port of the console on 127.0.0.1; 0 for no console (default 8080)",
            HelpName = "PORT",
        };
        // For deploy/compose/console, not for users.
        var containers = new Option<string?>("--container-network") { Hidden = true };
        var state = StateOption.Create();
        var command = new Command("up", "Start a local cluster, or whatever part of it is not running")
        {
            nodes, stores, apiServers, schedulers, managers, cloudManagers, console, containers, state,
        };
        command.SetAction(async (result, cancellationToken) =>
        {
            var paths = ClusterPaths.From(result.GetValue(state));
            var saved = ClusterSpec.Load(paths) ?? new ClusterSpec();
            var cluster = new LocalCluster(saved with
            {
                Nodes = result.GetValue(nodes) ?? saved.Nodes,
                Stores = result.GetValue(stores) ?? saved.Stores,
                ApiServers = result.GetValue(apiServers) ?? saved.ApiServers,
                Schedulers = result.GetValue(schedulers) ?? saved.Schedulers,
                ControllerManagers = result.GetValue(managers) ?? saved.ControllerManagers,
                CloudControllerManagers = result.GetValue(cloudManagers) ?? saved.CloudControllerManagers,
                ConsolePort = result.GetValue(console) ?? saved.ConsolePort,
                ContainerNetwork = result.GetValue(containers) ?? saved.ContainerNetwork,
            }, paths, time);
            var progress = new Progress(Console.Error, time);
            await cluster.StartAsync(progress, cancellationToken);
            await Console.Out.WriteAsync("\n" + StatusTable.Placement(await cluster.ReadStatusAsync(TimeSpan.Zero, cancellationToken)));
            await Console.Out.WriteLineAsync($"\nThe cluster is ready after {progress.Elapsed.TotalSeconds:0.0}s. {Usage(cluster)}");
            if (ConsoleProcess.Url(cluster.Spec, paths) is { } url)
                await Console.Out.WriteLineAsync($"\nTo see it, and to break it, open the console:\n  {url}");
            return 0;
        });
        return command;
    }

    private static string Usage(LocalCluster cluster) => cluster.Spec.HasContainers
        ? """
            To use it, in the folder of docker-compose.yml:
              export KUBECONFIG=$PWD/.mk/admin.conf
              kubectl get nodes -o wide
              kubectl apply -f deploy/examples/web.yaml
              docker compose exec console mk status      # all commands of mk work like this, also `mk get` and `mk apply`
            """
        : $"""
            To use it:
              export KUBECONFIG={cluster.Paths.AdminKubeconfig}
              kubectl get nodes -o wide
              kubectl apply -f deploy/examples/web.yaml
              . {cluster.Paths.EtcdctlEnvironment}      # then: etcdctl endpoint status --cluster -w table
              ./mk status                                # shows every process and which ones lead; try `./mk kill NAME`
            """;

    private static Option<int?> Count(string name, string description, int value) =>
        new(name) { Description = $"{description} (default {value})", HelpName = "N" };
}
