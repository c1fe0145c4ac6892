using MiniKube.Cli.Mk.Resources.Reading;

namespace MiniKube.Cli.Mk.Rehearsing.Reading;

/// <summary>Fills a copy from files, folders and archives. Of an object that occurs several times, the last one counts.</summary>
internal sealed class DumpReader(ClusterCopy copy)
{
    /// <summary>How much text is collected before it is parsed on all processors.</summary>
    private const int BatchCharacters = 4 << 20;

    private readonly DumpGaps _gaps = new(copy);
    private readonly List<DumpFile> _batch = [];
    private long _batchCharacters;

    /// <summary>The files of single pods in a must-gather. They are only parsed if no list has had their pod.</summary>
    private readonly List<DumpFile> _podFiles = [];

    /// <exception cref="CommandException">The input is bad.</exception>
    public void Read(IReadOnlyList<string> sources)
    {
        var files = new DumpFiles(Enqueue);
        foreach (var source in ManifestSources.Resolve(sources)) files.Read(source);
        ParseBatch();
        _gaps.WriteToCopy();
    }

    private void Enqueue(DumpFile file)
    {
        _gaps.NoteLayout(file);
        if (_gaps.TryNoteCollectionErrors(file)) return;
        (file.Path.PodKey is null || file.IsNamed ? _batch : _podFiles).Add(file);
        _batchCharacters += file.Text.Length + file.Name.Length;
        if (_batchCharacters >= BatchCharacters) ParseBatch();
    }

    private void ParseBatch()
    {
        Parse(_batch);
        Parse(_podFiles.FindAll(file => !copy.Placements.ContainsKey(file.Path.PodKey!)));
        _batch.Clear();
        _podFiles.Clear();
        _batchCharacters = 0;
    }

    private void Parse(List<DumpFile> files)
    {
        var parsed = new FileContents[files.Count];
        Parallel.For(0, files.Count, index => parsed[index] = FileContents.Of(files[index]));
        foreach (var (file, contents) in files.Zip(parsed))
        {
            if (contents.Error is { } error) throw new CommandException(error);
            _gaps.NoteContents(file, contents);
            foreach (var (type, item) in contents.Objects)
            {
                // The beta versions of devices have other fields. Those of the other kinds are read as they are.
                if (type.Group == "resource.k8s.io" && $"{item["apiVersion"]}" != type.ApiVersion) copy.Unread.Add(type.Kind);
                else copy.Add(type, item);
            }
        }
    }
}
