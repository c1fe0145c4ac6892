using MiniKube.ControlPlane.ApiServer.Objects;

namespace MiniKube.ControlPlane.ApiServer.Storage;

/// <summary>The objects of one read, which are replaced as they are converted. Objects that have grown much larger than their stored size
/// count toward a limit, because the request keeps them all in memory.</summary>
internal sealed class ConvertedList(StoredObject[] objects)
{
    public const int MaxGrownBytes = 32 << 20;

    private long _grownBytes;

    public int Count => objects.Length;

    public bool IsFull => _grownBytes >= MaxGrownBytes;

    public StoredObject this[int index]
    {
        get => objects[index];
        set
        {
            if (StoredObject.HasGrownMuch(objects[index].Size, value.Json.Length))
                _grownBytes += new DeferredJson.Content(value.Json, value.Fields).Bytes;
            objects[index] = value;
        }
    }

    public StoredObject[] Take(int count) => objects[..count];
}
