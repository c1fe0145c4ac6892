using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Handover;
using MiniKube.Cli.Mk.Exploring;
using MiniKube.Cli.Mk.Exploring.Reports;

namespace MiniKube.Cli.Mk.Commands;

/// <summary><c>mk explore</c>. Exit code 1 means a finding, so every error has 2.</summary>
internal static class ExploreCommand
{
    public static Command Build(TimeProvider time)
    {
        var command = new CommandWithFailureCode("explore", 2, "Find an operator's bugs, by running a scenario with one fault at a time")
        {
            CleansUp = true,
        };
        var flags = new ExploreFlags();
        flags.AddTo(command);
        command.SetAction(async (result, cancellation) =>
        {
            var folder = flags.Output(result);
            folder.Prepare();
            var input = await flags.ReadAsync(result, new ManifestReader(Kubectl.Find()), cancellation);
            var report = await SearchAsync(input, time, cancellation);
            var output = report.Error is null ? Console.Out : Console.Error;
            await output.WriteLineAsync(UserText.Plain(report.Error is { } error ? $"error: {error}" : $"\n{report.Result}"));
            folder.Write(new SearchPage(report).Text(), JUnitReport.Text(report));
            await output.WriteLineAsync($"\nReports: {folder.Page} and {folder.JUnit}");
            return report.ExitCode;
        });
        return command;
    }

    private static async Task<SearchReport> SearchAsync(ExploreInput input, TimeProvider time, CancellationToken cancellationToken)
    {
        using var progress = ProgressPrinter.OfStandardError(time);
        return await new Exploration(input, progress, time).RunAsync(cancellationToken);
    }
}
