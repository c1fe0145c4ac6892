using System.Text.Json;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.Cli.Mk.Rehearsing;

/// <summary>The files that a rehearsal writes. Only a file that an earlier rehearsal has written is ever replaced.</summary>
internal sealed class RehearsalFiles(string folder, string? savedCopy)
{
    private const string JsonMark = $"\"writtenBy\": \"{RehearsalReport.Writer}\"";
    private const int MaxMarkEnd = 300;

    public string Page => Path.Combine(folder, "report.html");

    public string Json => Path.Combine(folder, "report.json");

    /// <summary>All findings, in the form of a file of accepted findings.</summary>
    public string Findings => Path.Combine(folder, "findings.yaml");

    /// <summary>The state folder of <c>--keep</c>.</summary>
    public string Cluster => Path.GetFullPath(Path.Combine(folder, "cluster"));

    /// <exception cref="CommandException">Another file has the name of a report, or of the saved copy.</exception>
    public void Check()
    {
        if (savedCopy is not null && Path.Exists(savedCopy) && !Begins(savedCopy, ClusterCopy.Mark))
            throw new CommandException($"{savedCopy} is not a copy that mk rehearse has saved; choose another name for --save");
        if (File.Exists(folder)) throw new CommandException($"{folder} is a file; choose another --output-dir");
        foreach (var (file, mark) in new[] { (Page, RehearsalPage.Mark), (Json, JsonMark) })
        {
            if (savedCopy is not null && Path.GetFullPath(savedCopy) == Path.GetFullPath(file))
                throw new CommandException($"{file} is the name of a report; choose another name for --save");
            if (Path.Exists(file) && (!Begins(file, mark) || Begins(file, ClusterCopy.Mark)))
                throw new CommandException($"{file} is not the report of an earlier rehearsal; move it, or choose another --output-dir");
        }
    }

    /// <exception cref="CommandException">The reports could not be written there.</exception>
    public void CreateFolder()
    {
        try
        {
            Directory.CreateDirectory(folder);
            File.Create(Path.Combine(folder, $".{Guid.NewGuid():N}"), 1, FileOptions.DeleteOnClose).Dispose();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CommandException($"cannot write to the folder \"{folder}\"; choose another --output-dir");
        }
    }

    /// <summary>An earlier copy stays whole until the new one is on the disk.</summary>
    public void Save(ClusterCopy copy)
    {
        if (savedCopy is null) return;
        try
        {
            PemFiles.WritePrivate(savedCopy, copy.Text());
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"--save: cannot write {savedCopy}: {e.Message}");
        }
    }

    /// <param name="accepted">The user's file of accepted findings. It is never replaced, even if it is <see cref="Findings"/>.</param>
    /// <returns>The files that were written.</returns>
    public List<string> Write(RehearsalReport report, string? accepted = null)
    {
        File.WriteAllText(Page, new RehearsalPage(report).Text());
        File.WriteAllText(Json, JsonSerializer.Serialize(report, RehearsalReportJson.Default.RehearsalReport) + "\n");

        var isUsers = Path.Exists(Findings) && !Begins(Findings, RehearsalGate.Mark);
        var isInUse = accepted is not null && FinalPath(accepted) == FinalPath(Findings);
        if (isUsers || isInUse || IsEdited(Findings)) return [Page, Json];
        File.WriteAllText(Findings, RehearsalGate.Text(report.Findings.Union(report.All.Where(report.Gate.Fails))));
        return [Page, Json, Findings];
    }

    private static string FinalPath(string file) =>
        (File.Exists(file) ? File.ResolveLinkTarget(file, returnFinalTarget: true)?.FullName : null) ?? Path.GetFullPath(file);

    /// <summary>Whether somebody has added a note or a comment to the entries.</summary>
    private static bool IsEdited(string findings) => File.Exists(findings) && File.ReadLines(findings)
        .SkipWhile(line => line.StartsWith('#'))
        .Any(line => line.Contains('#', StringComparison.Ordinal) || line.Contains("note:", StringComparison.Ordinal));

    private static bool Begins(string file, string mark)
    {
        if (new FileInfo(file) is not { Exists: true, LinkTarget: null, Length: > 0 }) return false;
        using var reader = File.OpenText(file);
        var start = new char[MaxMarkEnd];
        return start.AsSpan(0, reader.ReadBlock(start)).Contains(mark, StringComparison.Ordinal);
    }
}
