using System.Runtime.CompilerServices;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Limits;

namespace MiniKube.ControlPlane.ApiServer.Requests.Protections;

/// <summary>Limits what reads send to the conversion webhook of a resource at the same time.</summary>
internal static class ConversionTurns
{
    private const int SmallAtOnce = 32;

    private static readonly Limit Conversions = new("conversions-per-namespace", SmallAtOnce, "objects")
    {
        IsForTenants = true,
        Amount = "128 KiB or one object, and 32 single objects of up to 32 KiB",
        Rule = "What the reads of a namespace convert with a webhook at the same time, for each resource and version. The "
            + "others wait for up to 30 seconds, and then get 504.",
        InKubernetes = "No limit.",
    };

    private static readonly TimeSpan TurnTimeout = TimeSpan.FromSeconds(30);

    private static readonly ConditionalWeakTable<ResourceDescriptor, KeyedConcurrency> Turns = new();

    /// <summary>Small objects that are read on their own do not wait for each other, up to <see cref="SmallAtOnce"/>.</summary>
    private static readonly ConditionalWeakTable<ResourceDescriptor, KeyedConcurrency> SmallTurns = new();

    /// <exception cref="StatusException">504: the conversions of other requests take too long.</exception>
    public static async Task<IDisposable> EnterAsync(ResourceDescriptor resource, string ns, bool isSmall,
        CancellationToken cancellationToken)
    {
        KeyedConcurrency turns = isSmall
            ? SmallTurns.GetOrAdd(resource, static _ => new KeyedConcurrency(Conversions))
            : Turns.GetOrAdd(resource, static _ => new KeyedConcurrency(Conversions, perKey: 1));
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        stop.CancelAfter(TurnTimeout);
        try
        {
            return await turns.EnterAsync(ns, stop.Token);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw ApiErrors.Timeout(
                Conversions.Explain($"the conversion webhook for {resource.QualifiedResource} is busy with other requests"));
        }
    }
}
