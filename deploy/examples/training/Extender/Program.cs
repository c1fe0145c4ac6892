await Training.TemperatureExtender.Create().RunAsync("http://127.0.0.1:8888");
