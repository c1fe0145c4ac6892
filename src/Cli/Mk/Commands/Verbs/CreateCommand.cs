using System.CommandLine;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Commands.Verbs.Creating;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>
/// <c>mk create</c>: creates objects from manifests or from options. If one is refused, the others are still created.
/// </summary>
public sealed class CreateCommand
{
    private readonly Argument<string[]> _words = Words.Argument("TYPE", "one of the commands below");
    private readonly Option<string?> _output = OutputOption.Create();
    private readonly Option<string> _validate =
        new("--validate") { Description = "strict, warn or ignore: what to do about unknown fields", DefaultValueFactory = _ => "strict" };
    private readonly ManifestOptions _manifests = new();
    private int _created;

    public static Command Build()
    {
        var create = new CreateCommand();
        var command = new Command("create", "Create a resource from a file or from stdin") { create._output, create._validate };
        create._manifests.AddTo(command);
        foreach (var generator in Generators()) command.Subcommands.Add(generator);
        command.Arguments.Add(create._words);
        return new Connection().Verb(command, create.RunAsync);
    }

    private static IEnumerable<Command> Generators() =>
    [
        Workloads.Namespace(), Workloads.Deployment(), Workloads.ServiceAccount(), Workloads.DisruptionBudget(),
        Jobs.Job(), Jobs.CronJob(),
        Configuration.ConfigMap(), Configuration.Secret(), Services.All(),
        Access.Role("Role"), Access.Role("ClusterRole"), Access.Binding("RoleBinding"), Access.Binding("ClusterRoleBinding"),
        Access.Token(),
    ];

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (arguments.GetValue(_words) is { Length: > 0 } unknown)
            throw Words.Mistake(arguments, $"Unexpected args: [{string.Join(' ', unknown)}]");
        var failures = new Failures();
        var objects = _manifests.ReadWithFiles(arguments, failures, ApplyCommand.Validation(arguments.GetValue(_validate)) != "Ignore")
            .ToList();
        if (objects.Count == 0 && failures.Count == 0) throw new CommandException("no objects passed to create");
        if (objects.Count == 0) return await failures.ReportAsync();
        var catalog = await ResourceCatalog.ReadAsync(session, cancellationToken);
        foreach (var (file, item) in objects)
        {
            try
            {
                await CreateAsync(session, catalog, arguments, item, file, cancellationToken);
            }
            catch (Exception e) when (e is StatusException or CommandException)
            {
                failures.Add(e is StatusException refusal ? Failures.While("creating", file, refusal) : e);
            }
        }

        return await failures.ReportAsync();
    }

    private async Task CreateAsync(ApiSession session, ResourceCatalog catalog, ParseResult arguments, JsonObject item, string file,
        CancellationToken cancellationToken)
    {
        var type = catalog.ForManifest(item, file);
        var ns = type.Namespaced ? session.NamespaceOf(item) : session.Namespace;
        var path = $"{type.Path(ns)}?fieldManager=kubectl-create&fieldValidation={ApplyCommand.Validation(arguments.GetValue(_validate))}&{_manifests.DryRunQuery(arguments)}".TrimEnd(
            '&');
        var made = _manifests.IsClientDryRun(arguments)
            ? item
            : await session.CreateFromManifestAsync(path, item, cancellationToken);
        if (_created++ > 0 && arguments.GetValue(_output) == "yaml") await Console.Out.WriteLineAsync("---");
        await Generator.PrintAsync(arguments.GetValue(_output), made, type, _manifests.DryRunSuffix(arguments));
    }
}
