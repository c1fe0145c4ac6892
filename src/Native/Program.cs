namespace MiniKube.Native;

internal static class Program
{
    public static Task<int> Main(string[] args) => Find(LinkedSettings.Apply())(args);

    private static Func<string[], Task<int>> Find(string name) => name switch
    {
        "mk" => Cli.Mk.Program.Main,
        "mk-agent" => Node.Agent.Program.Main,
        "mk-apiserver" => ControlPlane.ApiServer.Program.Main,
        "mk-cloud-controller-manager" => ControlPlane.CloudControllerManager.Program.Main,
        "mk-console" => Addons.Console.Program.Main,
        "mk-controller-manager" => ControlPlane.ControllerManager.Program.Main,
        "mk-dns" => Addons.Dns.Program.Main,
        "mk-gateway" => Addons.Gateway.Program.Main,
        "mk-kubelet" => Node.Kubelet.Program.Main,
        "mk-local-provisioner" => Addons.Storage.Program.Main,
        "mk-metrics" => Addons.Metrics.Program.Main,
        "mk-proxy" => Node.Proxy.Program.Main,
        "mk-scheduler" => ControlPlane.Scheduler.Program.Main,
        "mk-simulator" => Node.Simulator.Program.Main,
        "mk-store" => ControlPlane.Store.Program.Main,
        "mk-testing-host" => Testing.Host.Program.Main,
        _ => throw new InvalidOperationException($"{name} is missing from the table of programs"),
    };
}
