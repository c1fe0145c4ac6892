using System.CommandLine;
using MiniKube.Cli.Mk.Images;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Images;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk image load</c>, <c>ls</c> and <c>rm</c>.</summary>
public sealed partial class ImageCommand(TimeProvider time)
{
    private readonly Argument<string[]> _sources = new("IMAGE")
    {
        Description = "an image of the local Docker or Podman; an archive of `docker save` or in the OCI format, which may be compressed; "
            + "or - for an archive on standard input",
        Arity = ArgumentArity.OneOrMore,
    };
    private readonly Option<string[]> _nodes =
        new("--nodes") { Description = "only these nodes, separated by commas", HelpName = "NAMES" };
    private readonly Option<string?> _name =
        new("--name") { Description = "a further name for the image; required if its archive has none", HelpName = "NAME:TAG" };
    private readonly Option<bool> _compose =
        new("--compose") { Description = "use the cluster of `docker compose up`; the default if there is no other" };
    private readonly Option<string?> _state = StateOption.Create();

    public static Command Build(TimeProvider time)
    {
        var image = new ImageCommand(time);
        var load = new Command("load", "Load images into the nodes, so that pods can use them without a registry")
        {
            image._sources, image._nodes, image._name, image._compose, image._state,
        };
        load.SetAction(image.RunAsync);
        var command = new Command("image", "Manage the images of the nodes") { load, image.BuildList(), image.BuildRemove() };
        foreach (var subcommand in command.Subcommands) subcommand.RequiresRoot(onlyOn: ClusterFeatures.RealNodes);
        return command.Requires(
            new Need(ClusterFeatures.RealNodes, "its nodes pull no images, so pods can name any image without loading it"));
    }

    private async Task<int> RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var (sources, alias) = (result.GetValue(_sources)!.Distinct().ToList(), result.GetValue(_name));
        if (alias is not null && sources.Count > 1) throw new CommandException($"--name is for one image, but {sources.Count} are given");
        if (sources.Contains(ImageSources.StandardInput) && !Console.IsInputRedirected)
            throw new CommandException(
                "standard input is a terminal; redirect an archive to it, and give `docker compose exec` the flag -T");
        var load = await ChooseClusterAsync(result, cancellationToken);

        // All are read first, so that a mistake in one of them changes nothing.
        using var images = new ImageSources(StandardInput.Open);
        List<PreparedArchive> archives = [];
        foreach (var source in sources) archives.Add(await images.PrepareAsync(source, alias, cancellationToken));
        var isComplete = true;
        foreach (var archive in archives) isComplete &= await load(archive);
        return isComplete ? 0 : 1;
    }

    /// <returns>A function that loads an archive, and returns whether every node has got it.</returns>
    private async Task<Func<PreparedArchive, Task<bool>>> ChooseClusterAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var names = NodeNames(result);
        if (await FindConsoleAsync(result, cancellationToken) is { } console)
            return async archive => await ShowAsync(await console.LoadAsync(archive, names, cancellationToken));
        var (cluster, nodes) = Open(result, "load IMAGE");
        if (names.Length == 0 && cluster.Kind.Targets().HasNodesElsewhere(cluster))
            await Console.Error.WriteLineAsync("Warning: only this machine gets the image; repeat the command on the others that need it",
                CancellationToken.None);
        return archive => LoadAsync(cluster, nodes, archive, cancellationToken);
    }

    private string[] NodeNames(ParseResult result) => [.. (result.GetValue(_nodes) ?? []).SelectMany(list => list.Split(',')).Distinct()];

    /// <returns>Null unless the command is for the cluster of <c>docker compose</c>.</returns>
    private async Task<ComposeConsole?> FindConsoleAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var (paths, isCompose) = (ClusterPaths.From(result.GetValue(_state)), result.GetValue(_compose));
        if (isCompose && result.GetValue(_state) is not null) throw new CommandException("--compose and --state cannot be used together");
        var isOpen = result.GetValue(_state) is null && paths.Root == ClusterPaths.DefaultRoot && !File.Exists(paths.SpecFile);
        if ((isCompose || isOpen) && await ComposeConsole.FindAsync(cancellationToken) is { } console) return console;
        if (isCompose) throw new CommandException("`docker ps` shows no running cluster; start one with `docker compose up`");
        return null;
    }

    private (LocalCluster Cluster, IReadOnlyList<int> Nodes) Open(ParseResult result, string verb)
    {
        var (paths, names) = (ClusterPaths.From(result.GetValue(_state)), NodeNames(result));
        var cluster = result.Kinds.Open(paths, time);
        cluster.Kind.Targets().RequireOwn(cluster, $"image {verb} --nodes", names);
        return (cluster, names.Length > 0 ? [.. names.Select(cluster.RequireNode)] : cluster.Plan.NodeNumbers);
    }

    private static async Task<bool> ShowAsync(ToolResult result)
    {
        await Console.Out.WriteAsync(result.Output);
        await Console.Error.WriteAsync(result.Error);
        return result.ExitCode == 0;
    }

    /// <summary>A node that fails does not keep the others from getting the image.</summary>
    private static async Task<bool> LoadAsync(LocalCluster cluster, IReadOnlyList<int> nodes, PreparedArchive archive,
        CancellationToken cancellationToken)
    {
        var outcomes = await Task.WhenAll(nodes.Select(async node =>
            (Node: cluster.Plan.NodeName(node), Error: await TryLoadAsync(cluster, node, archive, cancellationToken))));
        var loaded = string.Join(", ", outcomes.Where(o => o.Error is null).Select(o => o.Node));
        foreach (var name in loaded.Length > 0 ? archive.FullNames : []) await Console.Out.WriteLineAsync($"{name} loaded into {loaded}",
            CancellationToken.None);
        foreach (var (node, error) in outcomes.Where(o => o.Error is not null))
            await Console.Error.WriteLineAsync($"error: {string.Join(", ", archive.FullNames)} not loaded into {node}: {error}",
                CancellationToken.None);
        if (loaded.Length > 0 && archive.FullNames.All(name => name.EndsWith(":latest", StringComparison.Ordinal)))
            await Console.Error.WriteLineAsync(
                "Warning: pods ask a registry for the tag \"latest\", unless their imagePullPolicy is IfNotPresent or Never",
                CancellationToken.None);
        return outcomes.All(o => o.Error is null);
    }

    /// <returns>The reason of the failure, or null.</returns>
    private static async Task<string?> TryLoadAsync(LocalCluster cluster, int node, PreparedArchive archive,
        CancellationToken cancellationToken)
    {
        try
        {
            NodeImages.RequireRuntime(cluster, node);
            var names = archive.Names.ToDictionary(name => name, ArchiveContents.FullName);
            await (cluster.Spec.ExternalRuntime?.LoadAsync(archive.File, archive.Alias, names, cancellationToken)
                ?? NodeImages.LoadAsync(cluster.Paths.ContainerdSocket(node), archive.File, archive.Alias, names, cancellationToken));
            return null;
        }
        catch (ClusterException e)
        {
            return Installation.Hint(e.Message);
        }
    }
}
