namespace MiniKube.Testing.Host;

internal static class Usage
{
    /// <returns>The exit code.</returns>
    public static int Print(bool isAsked)
    {
        (isAsked ? Console.Out : Console.Error).WriteLine("""
            Runs whole control planes with simulated nodes in one unprivileged process.

            Usage: mk-testing-host COMMAND [flags]

            Commands:
              serve            Start and stop clusters for the package MiniKube.Testing, until standard input is closed
              envtest DIR      Make a folder for KUBEBUILDER_ASSETS, whose programs run the next two commands
              etcd             Run a store, with the flags of etcd
              kube-apiserver   Run an API server, with the flags of kube-apiserver
              up               Run the cluster of `mk up --simulated`
              rehearse         Run the copy of `mk rehearse`, which it reads from standard input
            """);
        return isAsked ? 0 : 1;
    }
}
