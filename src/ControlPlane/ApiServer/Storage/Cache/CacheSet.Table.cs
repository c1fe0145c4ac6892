using System.Text;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using Mvccpb;

namespace MiniKube.ControlPlane.ApiServer.Storage.Cache;

/// <summary>Which cache belongs to which resource, and to which keys of the store. Each change makes a new table.</summary>
public sealed partial class CacheSet
{
    /// <summary>How long a cache is kept after its resource has been removed, for requests that started before.</summary>
    private static readonly TimeSpan RetirementTime = TimeSpan.FromMinutes(1);

    private static readonly List<KindCache> NoCaches = [];

    private readonly Lock _changes = new();
    private readonly byte[] _root;
    private readonly Func<ResourceDescriptor, KindCache> _create;
    private volatile Table _table = new([]);

    /// <summary>How long a retired cache keeps its objects in any case, so that requests do not lose them while they read.</summary>
    internal TimeSpan ShortestRetirement { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>The caches of all resources that are served.</summary>
    public IReadOnlyCollection<KindCache> All => _table.Current;

    /// <exception cref="StatusException">404: the resource is no longer served.</exception>
    public KindCache For(ResourceDescriptor resource) =>
        _table.ByResource.TryGetValue(resource, out KindCache? cache) ? cache : throw ApiErrors.PathNotFound();

    /// <summary>The stored resource of that name, or null.</summary>
    public ResourceDescriptor? Find(string group, string resource) => _table.ByName.GetValueOrDefault((group, resource));

    /// <summary>Adds caches for these resources, except those that are never stored. They replace the retired caches of resources that were
    /// removed before.</summary>
    public void Add(IReadOnlyCollection<ResourceDescriptor> resources)
    {
        lock (_changes)
        {
            IEnumerable<KindCache> others = _table.All.Where(c => !resources.Contains(c.Resource));
            _table = new Table([.. others, .. resources.Where(r => r.Virtual is null).Select(_create)]);
        }
        _unfilled.Writer.TryWrite(true);
    }

    /// <summary>Ends the watches on these resources. Their caches are kept for a while, and those that they had replaced are emptied.
    /// Otherwise each update of a definition would add a copy of all its objects.</summary>
    public void Retire(IReadOnlyCollection<ResourceDescriptor> resources)
    {
        lock (_changes)
        {
            List<KindCache> retiring = [.. _table.All.Where(c => resources.Contains(c.Resource))];
            foreach (KindCache older in retiring.SelectMany(c => _table.ByFolder[c.Folder]).Distinct())
                if (older is { IsLoaded: true, RetiredAt: { } since } && _time.GetElapsedTime(since) >= ShortestRetirement)
                    older.Invalidate(Feed.Revision);
            foreach (KindCache cache in retiring)
            {
                cache.RetiredAt ??= _time.GetTimestamp();
                cache.EndWatchers();
            }
            _table = new Table(_table.All);
        }
    }

    private KindCache? TwinOf(KindCache cache) => _table.ByFolder.GetValueOrDefault(cache.Folder)?.Find(other => other != cache);

    private void DropRetired()
    {
        lock (_changes)
        {
            List<KindCache> over = [.. _table.All.Where(c => c.RetiredAt is { } since && _time.GetElapsedTime(since) >= RetirementTime)];
            if (over.Count > 0)
                _table = new Table([.. _table.All.Except(over)]);
        }
    }

    /// <summary>Gives each cache its changes of one revision together, so that no reader sees only some of them.</summary>
    private void Route(IReadOnlyList<Event> changes)
    {
        if (changes.Count == 1)
        {
            foreach (KindCache cache in CachesOf(changes[0]))
                cache.Receive(changes);
            return;
        }
        foreach (IGrouping<List<KindCache>, Event> same in changes.GroupBy(CachesOf))
            foreach (KindCache cache in same.Key)
                cache.Receive([.. same]);
    }

    /// <summary>The caches of the folder that a key is in. Folders are one or two levels below the root of all keys.</summary>
    private List<KindCache> CachesOf(Event change)
    {
        ReadOnlySpan<byte> key = change.Kv.Key.Span;
        if (!key.StartsWith(_root))
            return NoCaches;
        Span<char> text = stackalloc char[512];
        var folders = _table.ByFolder.GetAlternateLookup<ReadOnlySpan<char>>();
        for (int slash = _root.Length, depth = 0; depth < 2 && slash < Math.Min(key.Length, text.Length); slash++)
        {
            if (key[slash] != '/')
                continue;
            depth++;
            int length = Encoding.UTF8.GetChars(key[..(slash + 1)], text);
            if (folders.TryGetValue(text[..length], out List<KindCache>? caches))
                return caches;
        }
        return NoCaches;
    }

    /// <summary>Immutable, so that readers need no lock.</summary>
    private sealed class Table
    {
        public Table(IReadOnlyList<KindCache> all)
        {
            All = all;
            Current = [.. all.Where(c => c.RetiredAt is null)];
            ByResource = new Dictionary<ResourceDescriptor, KindCache>(all.Select(c => KeyValuePair.Create(c.Resource, c)),
                ReferenceEqualityComparer.Instance);
            ByName = Current.GroupBy(c => (c.Resource.Group, c.Resource.Resource)).ToDictionary(g => g.Key, g => g.First().Resource);
            ByFolder = all.GroupBy(c => c.Folder, StringComparer.Ordinal).ToDictionary(g => g.Key, g => g.ToList(), StringComparer.Ordinal);
        }

        /// <summary>Including retired caches.</summary>
        public IReadOnlyList<KindCache> All { get; }

        public IReadOnlyList<KindCache> Current { get; }

        public Dictionary<ResourceDescriptor, KindCache> ByResource { get; }

        public Dictionary<(string Group, string Resource), ResourceDescriptor> ByName { get; }

        public Dictionary<string, List<KindCache>> ByFolder { get; }
    }
}
