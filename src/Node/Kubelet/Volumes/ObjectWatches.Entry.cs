using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Client.Informers;
using MiniKube.Machinery.Client.Rest;

namespace MiniKube.Node.Kubelet.Volumes;

public sealed partial class ObjectWatches<T>
{
    private sealed class Entry(ObjectWatches<T> owner, string key, CancellationTokenSource cancel) : IReflectorSink<T>
    {
        private readonly TaskCompletionSource _synced = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public CancellationTokenSource Cancel => cancel;

        public required string Namespace { get; init; }

        public required string Name { get; init; }

        public required HashSet<string> Users { get; init; }

        public string Key => key;

        public required bool IsWatched { get; set; }

        /// <summary>The most recent read of a polled object. Errors are stored in <see cref="Problem"/>.</summary>
        public Task Reading { get; set; } = Task.CompletedTask;

        public long ReadAt { get; set; }

        public long Bytes { get; private set; }

        /// <summary>The object exists, but is not cached because it would exceed the namespace's limit.</summary>
        public bool IsRefused { get; private set; }

        /// <summary>Completes when it is known whether the object exists.</summary>
        public Task Synced => _synced.Task;

        /// <summary>Null if there is no such object.</summary>
        public T? Current { get; private set; }

        /// <summary>Why the object could not be read last.</summary>
        public string Problem { get; private set; } = "";

        public bool IsForbidden { get; private set; }

        /// <summary>Pods are notified when this changes.</summary>
        private (bool IsRefused, bool IsCached, string? Version) State => (IsRefused, Current is not null, Current?.ResourceVersion);

        public void Stop()
        {
            cancel.Cancel();
            cancel.Dispose();
        }

        public void Replace(IReadOnlyList<T> items, IReadOnlyCollection<string> unreadable)
        {
            if (unreadable.Count == 0) Set(items is [var first, ..] ? first : null);
            else Problem = "the object cannot be decoded";
        }

        public void Apply(WatchEvent<T> change) => Set(change.Type == WatchEventType.Deleted ? null : change.Object);

        public void Failed(Exception error)
        {
            (Problem, IsForbidden) = (error.Message, error is StatusException { IsForbidden: true });
            owner.Log(key, error.Message);
        }

        private void Set(T? value)
        {
            string[] users;
            var bytes = SizeOf(value);
            lock (owner._gate)
            {
                var before = State;
                var needsRoom = IsRefused || bytes > Bytes;
                (Bytes, Problem, IsForbidden) = (bytes, "", false);
                IsRefused = needsRoom && !owner.Fits(this);
                Current = IsRefused ? null : value;
                users = State == before || !_synced.Task.IsCompleted ? [] : [.. Users];
            }

            _synced.TrySetResult();
            if (users.Length > 0) owner.Notify(users);
        }
    }
}
