using MiniKube.Testing.Evidence;

namespace MiniKube.Cli.Mk.Exploring.Reports;

/// <summary>The file from which <c>--resume</c> continues. Its first line has the digest of the input, and each other line is a run that
/// has passed. A search works without it, so a problem with the file is only a notice.</summary>
internal sealed class ProgressFile
{
    private const string Start = """{"writtenBy":"mk explore","input":""";

    private readonly string _path, _header;
    private readonly Action<string> _notice;
    private bool _isBegun, _isUnusable;

    private ProgressFile(string path, string digest, Action<string> notice) =>
        (_path, _header, _notice) = (path, $"{Start}\"{digest}\"}}", notice);

    /// <summary>The runs that need not be repeated, by their keys.</summary>
    public Dictionary<string, PassedRun> Earlier { get; } = new(StringComparer.Ordinal);

    /// <summary>Unless the search resumes, this deletes the file of an earlier search, whose runs may no longer pass.</summary>
    public static ProgressFile Open(string path, string digest, bool resumes, Action<string> notice)
    {
        var file = new ProgressFile(path, digest, notice);
        file.Use(() => file.Read(resumes));
        return file;
    }

    /// <summary>Each run begins with a line break, because a search that was killed may have left half a line.</summary>
    public void Add(PassedRun run) => Use(() =>
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(_path))!);
        if (!_isBegun) File.WriteAllText(_path, _header);
        _isBegun = true;
        File.AppendAllText(_path, $"\n{run.ToLine()}");
    });

    private void Read(bool resumes)
    {
        var lines = new FileInfo(_path) is { Exists: true, LinkTarget: null, Length: > 0 } ? File.ReadLines(_path) : [];
        var header = lines.FirstOrDefault();
        if (Path.Exists(_path) && header?.StartsWith(Start, StringComparison.Ordinal) != true)
            throw new IOException("the file was not written by mk explore. Move it, or choose another --output-dir.");
        if (header is not null && !resumes) File.Delete(_path);
        if (!resumes) return;
        _isBegun = header == _header;
        if (_isBegun)
            foreach (var run in File.ReadLines(_path).Skip(1).Select(PassedRun.Parse).OfType<PassedRun>()) Earlier[run.Key] = run;
        else
            _notice(header is null ? $"There is no {_path} to resume from, so the search starts from the beginning."
                : "The program, the manifests or the flags have changed since the last search, so this one starts from the beginning.");
    }

    private void Use(Action access)
    {
        try
        {
            if (!_isUnusable) access();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _isUnusable = true;
            _notice($"Progress cannot be saved in {_path}, so a later --resume will repeat this search's faults: {e.Message}");
        }
    }
}
