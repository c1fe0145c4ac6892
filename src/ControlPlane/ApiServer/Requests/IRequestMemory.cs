namespace MiniKube.ControlPlane.ApiServer.Requests;

/// <summary>An optional feature of a request that is told what the request keeps in memory. Both methods may refuse with 429.</summary>
public interface IRequestMemory
{
    /// <summary>Further bytes of the body have arrived.</summary>
    void Receive(long bytes);

    /// <summary>The request is about to work on an object of this <see cref="Objects.ObjectWeight"/>, in place of its body. A webhook,
    /// a conversion or defaults can make it much larger than the body.</summary>
    void Hold(long weight);
}

public static class RequestMemory
{
    extension(RequestContext c)
    {
        /// <summary>Null if nothing counts the memory of the request.</summary>
        public IRequestMemory? Memory => c.Features.Get<IRequestMemory>();
    }
}
