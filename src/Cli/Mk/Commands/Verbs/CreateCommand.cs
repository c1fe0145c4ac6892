using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Verbs.Creating;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Cli.Mk.Resources.Applying;
using MiniKube.Cli.Mk.Resources.Choosing;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.Cli.Mk.Commands.Verbs;

/// <summary>
/// <c>mk create</c>: creates objects from manifests or from options. If one is refused, the others are still created.
/// </summary>
public sealed class CreateCommand
{
    private readonly Argument<string[]> _words = Words.Argument("TYPE", "one of the commands below");
    private readonly ObjectChoice _choice = new(description: null, ChosenBy.Files | ChosenBy.Labels);
    private readonly WriteFlags _write = new("kubectl-create");
    private readonly ValidateOption _validate = new();

    public static Command Build()
    {
        var create = new CreateCommand();
        var command = create._choice.AddTo(
            new Command("create", "Create a resource from a file or from stdin") { create._validate.Option });
        foreach (var generator in Generators()) command.Subcommands.Add(generator);
        command.Arguments.Add(create._words);
        return create._write.Verb(command, create.RunAsync);
    }

    private static IEnumerable<Command> Generators() =>
    [
        Workloads.Namespace(), Workloads.Deployment(), Workloads.ServiceAccount(), Workloads.DisruptionBudget(),
        Jobs.Job(), Jobs.CronJob(),
        Configuration.ConfigMap(), Configuration.Secret(), Services.All(),
        Roles.Build("Role"), Roles.Build("ClusterRole"), Bindings.Build("RoleBinding"), Bindings.Build("ClusterRoleBinding"),
        AccountTokenCommand.Build(),
    ];

    private async Task<int> RunAsync(ApiSession session, ParseResult arguments, CancellationToken cancellationToken)
    {
        if (arguments.GetValue(_words) is { Length: > 0 } unknown)
            throw Words.Mistake(arguments, $"Unexpected args: [{string.Join(' ', unknown)}]");
        var query = _choice.QueryOfFiles(arguments, _validate.IsOn(arguments));
        var objects = await ChosenObjects.ResolveAsync(session, query, cancellationToken);
        return await objects.ForEachAsync(ObjectReading.None, chosen => CreateAsync(session, arguments, chosen, cancellationToken),
            "no objects passed to create", cancellationToken);
    }

    private async Task CreateAsync(ApiSession session, ParseResult arguments, ChosenObject chosen, CancellationToken cancellationToken)
    {
        var (type, ns, _) = chosen.Address;
        var item = LastApplied.Renew(chosen.Item, ns);
        try
        {
            var path = ApiPath.With(type.Path(ns), _write.Query(arguments), _validate.Query(arguments));
            if (!_write.DryRun.IsClient(arguments)) item = await session.CreateFromManifestAsync(path, item, cancellationToken);
        }
        catch (StatusException e)
        {
            throw Failures.While("creating", chosen.File, e);
        }

        await _write.PrintAsync(arguments, type, item, "created" + _write.DryRun.Suffix(arguments));
    }
}
