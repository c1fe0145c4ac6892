using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.Machinery.Api.Protobuf;

namespace MiniKube.ControlPlane.ApiServer.Http.Reading;

/// <summary>Is told about lists and watches that keep objects in memory until their clients have read them.</summary>
public interface IResponseTracker
{
    /// <summary>Tracks a response until the result is disposed.</summary>
    /// <param name="held">Returns the bytes of the objects that the response holds. May be called on another thread.</param>
    IDisposable? Track(ApiRequest request, Func<long> held);
}

/// <summary>Decides when a watch sends its queued events.</summary>
public interface IWatchScheduler
{
    /// <returns>Completes when the events are sent and the watch may send again.</returns>
    Task SendAsync(string connection, long bytes, Func<Task> send);
}

/// <summary>An optional feature of a watch that decides when it converts a large event, whose copy stays until it is read.</summary>
public interface IEncodingScheduler
{
    Task EncodeAsync(Func<ValueTask> work, CancellationToken cancellationToken);
}

/// <summary>Shares the result of <see cref="ProtobufForm.Item"/> among lists and watches. It may drop an item at any time.</summary>
public interface IProtobufCache
{
    /// <summary>Encodes the objects of a list that is about to be sent.</summary>
    /// <returns>The total length of their items.</returns>
    Task<long> PrepareAsync(ProtobufForm form, IReadOnlyList<StoredObject> items, CancellationToken cancellationToken);

    /// <returns>Null if the item is not kept.</returns>
    byte[]? Find(ProtobufForm form, StoredObject obj);

    /// <summary>The item for a watch event, which is encoded unless it is kept.</summary>
    /// <param name="isListed">Whether the event is one of the initial ones, rather than a change.</param>
    byte[] ItemOf(ProtobufForm form, StoredObject obj, bool isListed);
}
