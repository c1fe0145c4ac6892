namespace MiniKube.ControlPlane.ControllerManager.Controllers.GarbageCollection;

internal static class ShrinkingSets
{
    /// <summary>Releases the capacity of a set that is mostly empty, because the limits of a group count only the current references.
    /// Unlike <see cref="HashSet{T}.Remove"/>, it must not be called while the set is enumerated.</summary>
    public static bool RemoveAndShrink(this HashSet<string> set, string item)
    {
        var isRemoved = set.Remove(item);
        if (set.Count < set.Capacity / 4) set.TrimExcess();
        return isRemoved;
    }
}
