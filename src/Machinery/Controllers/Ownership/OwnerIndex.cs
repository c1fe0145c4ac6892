using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Client.Informers;

namespace MiniKube.Machinery.Controllers.Ownership;

/// <summary>
/// Finds objects by the uid of their controller without walking the whole cache. Every informer of a <see cref="ControllerContext"/> has
/// this index.
/// </summary>
public static class OwnerIndex
{
    private const string Name = "controller";
    private const string NoOwner = "none/";

    internal static void AddTo<T>(SharedInformer<T> informer)
        where T : class, IKubeObject => informer.AddIndex(Name, o => [o.ControllerRef?.Uid ?? NoOwner + o.Namespace]);

    /// <summary>The objects whose controller is this owner.</summary>
    public static IReadOnlyCollection<T> OwnedBy<T>(this ILister<T> objects, IKubeObject owner)
        where T : class, IKubeObject => objects.OwnedBy(owner.Namespace, owner.Uid);

    /// <summary>As above, for an owner that is only known by a reference. An object in another namespace is not owned, although anybody can
    /// write the uid of the owner there.</summary>
    /// <param name="ns">The namespace of the owner, or empty if it is cluster-scoped.</param>
    public static IReadOnlyCollection<T> OwnedBy<T>(this ILister<T> objects, string ns, string uid)
        where T : class, IKubeObject
    {
        var found = objects.ByIndex(Name, uid);
        return ns.Length == 0 || found.All(o => o.Namespace == ns) ? found : [.. found.Where(o => o.Namespace == ns)];
    }

    /// <summary>The owner's objects and the orphans of its namespace. They are read at once, because an object that is orphaned or adopted
    /// between two reads would be missed or counted twice.</summary>
    public static IEnumerable<T> ClaimableBy<T>(this ILister<T> objects, IKubeObject owner)
        where T : class, IKubeObject =>
        objects.ByIndex(Name, owner.Uid, NoOwner + owner.Namespace).Where(o => o.Namespace == owner.Namespace);
}
