using System.IO.Pipelines;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.Fakes;

public sealed partial class InMemoryApi
{
    /// <summary>Ends the lag by expiring the watches, so that the events that they held back are never delivered.</summary>
    public void LoseEvents()
    {
        lock (_gate)
        {
            _expired = (Lagging, _version);
            foreach (var watcher in _watchers.Where(w => w.Path.Kind.Plural == Lagging)) watcher.Close();
            _watchers.RemoveAll(w => w.Path.Kind.Plural == Lagging);
            Lagging = null;
        }
    }

    private void Tell(string key, JsonObject o, string type)
    {
        var line = $$"""{"type":"{{type}}","object":{{o.ToJsonString()}}}""" + "\n";
        foreach (var watcher in _watchers.Where(w => Matches(key, o, w.Path, w.Labels, w.Fields))) watcher.Write(line);
        Deliver();
        Wake();
    }

    private void Deliver()
    {
        foreach (var watcher in _watchers.Where(w => w.Path.Kind.Plural != Lagging)) watcher.Flush();
    }

    /// <summary>
    /// A watch starts with what changed since its version: what was removed, and everything newer as it is now; what lies between is not
    /// kept.
    /// </summary>
    private HttpResponseMessage Watch(ApiPath path, string? labels, string? fields, string? since, CancellationToken cancellationToken)
    {
        var watcher = new Watcher(path, Selector.Parse(labels), FieldSelector.Parse(fields));
        lock (_gate)
        {
            var from = long.Parse(since ?? "0", System.Globalization.CultureInfo.InvariantCulture);
            if (path.Kind.Plural == _expired.Plural && from < _expired.Version) throw ApiErrors.Expired("too old resource version");
            foreach (var (_, _, o) in _removed.Where(
                r => r.Version > from && Matches(r.Key, r.Object, path, watcher.Labels, watcher.Fields)))
                watcher.Write($$"""{"type":"DELETED","object":{{o.ToJsonString()}}}""" + "\n");
            foreach (var (key, o) in _objects.Where(o => Matches(o.Key, o.Value, path, watcher.Labels, watcher.Fields)))
            {
                if (long.Parse(o["metadata"]!["resourceVersion"]!.GetValue<string>(),
                    System.Globalization.CultureInfo.InvariantCulture) > from)
                    watcher.Write($$"""{"type":"MODIFIED","object":{{o.ToJsonString()}}}""" + "\n");
            }
            _watchers.Add(watcher);
            Deliver();
        }
        cancellationToken.Register(() => { lock (_gate) _watchers.Remove(watcher); });
        return new HttpResponseMessage(HttpStatusCode.OK) { Content = new StreamContent(watcher.Stream) };
    }

    private sealed class Watcher(ApiPath path, Selector labels, FieldSelector fields)
    {
        private readonly Pipe _pipe = new(new PipeOptions(pauseWriterThreshold: 0));
        private readonly Queue<string> _held = new();

        public ApiPath Path => path;

        public Selector Labels => labels;

        public FieldSelector Fields => fields;

        public Stream Stream => _pipe.Reader.AsStream();

        public void Write(string line) => _held.Enqueue(line);

        public void Close() => _pipe.Writer.Complete();

        public void Flush()
        {
            while (_held.TryDequeue(out var line)) Encoding.UTF8.GetBytes(line, _pipe.Writer);
            if (_pipe.Writer.UnflushedBytes > 0) _ = _pipe.Writer.FlushAsync().AsTask();
        }
    }
}
