using System.CommandLine;
using static MiniKube.Machinery.Api.KubeConfigs.KubeConfigDocument;

namespace MiniKube.Cli.Mk.Commands.Verbs.Config;

/// <summary><c>mk config set-cluster</c>, <c>delete-cluster</c>, <c>delete-context</c> and <c>delete-user</c>.</summary>
internal static class EntryChanges
{
    public static Command SetCluster()
    {
        var server = ConfigAction.Text("--server", "server for the cluster entry");
        var serverName = ConfigAction.Text("--tls-server-name", "name that the server's certificate must have");
        var proxy = ConfigAction.Text("--proxy-url", "proxy for all requests to the cluster");
        var authority = ConfigAction.Text("--certificate-authority", "path to the certificate authority file");
        var insecure = ConfigAction.Flag("--insecure-skip-tls-verify", "do not verify the server's certificate");
        var embed = ConfigAction.Flag("--embed-certs", "store the certificate authority itself instead of its path");
        var command = new Command("set-cluster", "Set a cluster entry in kubeconfig")
        {
            server, serverName, proxy, authority, insecure, embed,
        };
        return ConfigAction.Writing(command, "NAME", run =>
        {
            var name = run.Exactly(1)[0];
            var (isInsecure, hasAuthority) = (run.Arguments.GetValue(insecure), !string.IsNullOrEmpty(run.Arguments.GetValue(authority)));
            if (name.Length == 0) throw new CommandException("you must specify a non-empty cluster name");
            if (isInsecure && hasAuthority)
                throw new CommandException("you cannot specify a certificate authority and insecure mode at the same time");
            if (run.Arguments.GetValue(embed) && !hasAuthority)
                throw new CommandException("you must specify a --certificate-authority to embed");
            var cluster = run.Files.FindOrAdd(Clusters, name);
            if (run.Has(server)) cluster.Remove("tls-server-name");
            run.Copy(cluster, server, serverName, proxy);
            if (run.Has(insecure) || hasAuthority) cluster["insecure-skip-tls-verify"] = isInsecure;
            if (isInsecure) (cluster["certificate-authority"], cluster["certificate-authority-data"]) = (null, null);
            run.CopyFile(Clusters, name, authority, run.Arguments.GetValue(embed));
            return $"Cluster \"{name}\" set.";
        });
    }

    public static Command Delete(string section)
    {
        var what = section[..^1];
        return ConfigAction.Writing(new Command($"delete-{what}", $"Delete the specified {what} from the kubeconfig"), "NAME", run =>
        {
            var name = run.Exactly(1)[0];
            var file = run.Files.FileOf(section, name)
                ?? throw new CommandException($"cannot delete {what} {name}, not in {run.Files.Default.File}");
            if (section == Contexts && name == run.Files.CurrentContext)
                Console.Error.WriteLine(
                    "warning: this removed your active context, use \"mk config use-context\" to select a different one");
            file.Section(section).Remove(name);
            return $"deleted {what} {name} from {file.File}";
        });
    }
}
