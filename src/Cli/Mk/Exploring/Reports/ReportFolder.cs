using MiniKube.Testing;

namespace MiniKube.Cli.Mk.Exploring.Reports;

/// <summary>The folder of <c>--output-dir</c>. Only files that <c>mk explore</c> has written are ever replaced.</summary>
/// <param name="accepted">The file of <c>--accept</c>, which is never replaced.</param>
internal sealed class ReportFolder(string path, string? accepted = null)
{
    /// <summary>Stands near the start of each report.</summary>
    public const string Mark = "<!-- Written by mk explore, and replaced by its next search. -->";

    private const string Repeat = "repeat";
    private const int MaxMarkOffset = 200;

    public string Page => Path.Combine(path, "report.html");

    public string JUnit => Path.Combine(path, "junit.xml");

    /// <summary>Has an entry for each finding, for <c>--accept</c>.</summary>
    public string Findings => Path.Combine(path, "findings.yaml");

    /// <summary>See <see cref="ProgressFile"/>.</summary>
    public string Progress => Path.Combine(path, "progress.jsonl");

    /// <summary>Where the repetition of one finding goes, so that it does not replace the report of the whole search.</summary>
    public string OfRepeats => Path.GetFileName(Path.TrimEndingDirectorySeparator(path)) == Repeat ? path : Path.Combine(path, Repeat);

    private string[] Files => [Page, JUnit];

    /// <summary>Deletes the reports of an earlier search, and tries the folder without leaving anything in it.</summary>
    /// <exception cref="CommandException">The folder is not writable, or has another file under a report's name.</exception>
    public void Prepare()
    {
        if (path.Length == 0) throw new CommandException("--output-dir must not be empty");
        List<string> missing = [];
        for (var at = Path.GetFullPath(path); !Path.Exists(at); at = Path.GetDirectoryName(at)!) missing.Add(at);
        try
        {
            var repeats = new ReportFolder(OfRepeats, accepted);
            foreach (var file in repeats.Files.Where(IsReport)) File.Delete(file);
            repeats.WriteFindings(null);
            Write(Mark, Mark, findings: null);
            foreach (var file in Files) File.Delete(file);
        }
        finally
        {
            foreach (var folder in missing.Where(folder => Directory.Exists(folder) && Directory.GetFileSystemEntries(folder) is []))
                Directory.Delete(folder);
        }
    }

    /// <inheritdoc cref="Prepare" path="/exception"/>
    /// <returns>Whether <see cref="Findings"/> has been written.</returns>
    public bool Write(SearchReport report)
    {
        List<Finding> findings = [.. report.Result.Findings.Concat(report.Result.Accepted).Where(finding => finding.Symptoms is [_, ..])];
        return Write(new SearchPage(report).Text(), JUnitReport.Text(report), findings is [] ? null : SearchGate.Text(findings));
    }

    private bool Write(string page, string junit, string? findings)
    {
        try
        {
            foreach (var file in Files.Where(IsReport)) File.Delete(file);
            if (Array.Find(Files, Path.Exists) is { } other)
                throw new CommandException($"{other} is not a report of an earlier search; move it, or choose another --output-dir");
            Directory.CreateDirectory(path);
            File.WriteAllText(Page, page);
            File.WriteAllText(JUnit, junit);
            return WriteFindings(findings);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"the reports cannot be written to {path}; choose another --output-dir: {e.Message}");
        }
    }

    /// <summary>Leaves a file of the user's alone.</summary>
    private bool WriteFindings(string? text)
    {
        var isInUse = accepted is { Length: > 0 } && Path.GetFullPath(accepted) == Path.GetFullPath(Findings);
        if (!isInUse && HasMark(Findings, SearchGate.Mark)) File.Delete(Findings);
        if (text is null || Path.Exists(Findings)) return false;
        File.WriteAllText(Findings, text);
        return true;
    }

    private static bool IsReport(string file) => HasMark(file, Mark);

    private static bool HasMark(string file, string mark)
    {
        if (new FileInfo(file) is not { Exists: true, LinkTarget: null, Length: > 0 }) return false;
        using var reader = File.OpenText(file);
        var start = new char[MaxMarkOffset + mark.Length];
        return start.AsSpan(0, reader.ReadBlock(start)).Contains(mark, StringComparison.Ordinal);
    }
}
