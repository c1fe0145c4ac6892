using System.CommandLine;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Model;

namespace MiniKube.Cli.Mk.Parsing;

/// <summary>The root of all commands. It carries the kinds of cluster to them.</summary>
internal class RootWithKinds(string description, KindTable kinds) : RootCommand(description)
{
    public KindTable Table => kinds;
}

/// <summary>The way from a command to the kinds of cluster, and to the cluster that its command line names.</summary>
internal static class CommandKinds
{
    extension(Command command)
    {
        public KindTable Kinds => command is RootWithKinds root ? root.Table : command.Parents.OfType<Command>().First().Kinds;
    }

    extension(ParseResult result)
    {
        public KindTable Kinds => result.RootCommandResult.Command.Kinds;

        /// <exception cref="ClusterException">The state folder has no cluster.</exception>
        public LocalCluster OpenCluster(Option<string?> state, TimeProvider time) =>
            result.Kinds.Open(ClusterPaths.From(result.GetValue(state)), time);
    }
}
