using System.CommandLine;
using MiniKube.Cli.Mk.Commands.Handover;
using MiniKube.Cli.Mk.Exploring;
using MiniKube.Cli.Mk.Exploring.Reports;
using MiniKube.Testing.Reporting;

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

            // Old reports must not pass for those of a refused command. But a typo must not cost the reports of a search to be resumed.
            if (!flags.Resumes(result) && !flags.OnlyLists(result)) folder.Prepare();
            var input = await flags.ReadAsync(result, new ManifestReader(Kubectl.Find()), cancellation);
            if (input.Resumes) folder.Prepare();
            var report = await SearchAsync(input, folder, time, cancellation);
            if (!input.Options.OnlyLists) await PrintAsync(report, folder);
            cancellation.ThrowIfCancellationRequested();
            return input.Options.OnlyLists ? await ListAsync(report) : report.ExitCode;
        });
        return command;
    }

    private static async Task<SearchReport> SearchAsync(ExploreInput input, ReportFolder folder, TimeProvider time,
        CancellationToken cancellationToken)
    {
        using var progress = ProgressPrinter.OfStandardError(time);
        return await new Exploration(input, folder, progress, time).RunAsync(cancellationToken);
    }

    private static async Task<int> ListAsync(SearchReport report)
    {
        if (report.Error is { } error) throw new CommandException(UserText.Plain(error));
        foreach (var fault in report.Result.Results) await Console.Out.WriteLineAsync(UserText.Plain(fault.Name));
        return 0;
    }

    /// <summary>The reports are written even if the terminal is gone, and the result is printed even if they cannot be written.</summary>
    private static async Task PrintAsync(SearchReport report, ReportFolder folder)
    {
        bool hasFindingsFile;
        try
        {
            if (report.HasResult)
                await Console.Out.WriteLineAsync(UserText.Plain($"\n{report.Result}{(report.Error is null ? "" : "\n")}"));
            if (report.Error is { } error) await Console.Error.WriteLineAsync(UserText.Plain($"error: {error}"));
        }
        finally
        {
            hasFindingsFile = folder.Write(report);
        }

        var output = report.Error is null ? Console.Out : Console.Error;
        await output.WriteLineAsync($"\nReports: {folder.Page} and {folder.JUnit}");
        if (hasFindingsFile && report.ExitCode == 1)
            await output.WriteLineAsync($"To accept a known finding, copy its entry from {folder.Findings} to a file for --accept.");
        if (report.Error is not null && report.Count(Verdict.Passed) > 0)
            await output.WriteLineAsync("To continue the search, run the same command with --resume.");
    }
}
