using Grpc.Core;

namespace MiniKube.ControlPlane.Store.Tuning;

/// <summary>
/// Declares the messages of a service's unary methods as <see cref="object"/>. Otherwise the native executable would construct ASP.NET's
/// generic call handlers again for each pair of message types, which would be the largest part of a member's start.
/// </summary>
internal sealed class UntypedMethods : ServiceBinderBase
{
    private readonly ServerServiceDefinition.Builder _definition = ServerServiceDefinition.CreateBuilder();

    public static ServerServiceDefinition Of(ServerServiceDefinition service)
    {
        var binder = new UntypedMethods();
        service.BindService(binder);
        return binder._definition.Build();
    }

    public override void AddMethod<TRequest, TResponse>(Method<TRequest, TResponse> method, UnaryServerMethod<TRequest, TResponse>? handler)
    {
        var untyped = new Method<object, object>(
            method.Type, method.ServiceName, method.Name, Untyped(method.RequestMarshaller), Untyped(method.ResponseMarshaller));
        _definition.AddMethod(untyped, new UnaryServerMethod<object, object>(CallAsync));

        async Task<object> CallAsync(object request, ServerCallContext context) => await handler!((TRequest)request, context);
    }

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ClientStreamingServerMethod<TRequest, TResponse>? handler) =>
        _definition.AddMethod(method, handler!);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, ServerStreamingServerMethod<TRequest, TResponse>? handler) =>
        _definition.AddMethod(method, handler!);

    public override void AddMethod<TRequest, TResponse>(
        Method<TRequest, TResponse> method, DuplexStreamingServerMethod<TRequest, TResponse>? handler) =>
        _definition.AddMethod(method, handler!);

    private static Marshaller<object> Untyped<T>(Marshaller<T> marshaller)
        where T : class =>
        new((message, context) => marshaller.ContextualSerializer((T)message, context), marshaller.ContextualDeserializer);
}
